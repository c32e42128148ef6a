// The clocks of a rollout, the promotion of single groups, which versions of a job are kept, and
// what its status follows. nomad-semantics 4.2, 4.8.
#include <gtest/gtest.h>

#include "engine/schema/allocation.pb.h"
#include "engine/schema/deployment.pb.h"
#include "engine/schema/job.pb.h"
#include "tests/engine/state/entries.hpp"
#include "tests/engine/state/fixture.hpp"

namespace drover::state {
namespace {

using namespace testing;

constexpr std::int64_t second = 1'000'000'000;
constexpr std::int64_t deadline = 600 * second;

schema::Deployment make_deployment(const std::string& job) {
    schema::Deployment deployment;
    deployment.set_id(deployment_id(1).raw());
    deployment.set_namespace_("default");
    deployment.set_job_id(job);
    deployment.set_status("running");
    return deployment;
}

// Two groups with a canary each.
struct Rollout : World {
    Rollout() {
        register_node(1);
        schema::Job job = make_job("a");
        *job.add_task_groups() = job.task_groups(0);
        job.mutable_task_groups(1)->set_name("api");
        register_job(job, 1);
        schema::Deployment deployment = make_deployment("a");
        for (const char* name : {"web", "api"}) {
            schema::DeploymentState& group = *deployment.add_task_groups();
            group.set_group(name);
            group.set_desired_total(1);
            group.set_desired_canaries(1);
            group.set_progress_deadline(deadline);
        }
        for (const std::uint32_t number : {1U, 2U}) {
            schema::Allocation canary = make_allocation(number, "a");
            canary.set_deployment_id(deployment.id());
            if (number == 2) canary.set_task_group("api");
            canary.mutable_deployment_status()->set_canary(true);
            place(canary, &deployment);
        }
    }
    void change(const std::function<void(schema::DeploymentChange&)>& fill) {
        schema::Entry entry;
        entry.mutable_change_deployment()->set_deployment_id(deployment_id(1).raw());
        fill(*entry.mutable_change_deployment());
        must(entry);
    }
    void set_status(const char* status) {
        change([&](auto& body) {
            body.mutable_status()->set_deployment_id(deployment_id(1).raw());
            body.mutable_status()->set_status(status);
        });
    }
    void heal(std::uint32_t number) {
        change([&](auto& body) { body.add_healthy_allocation_ids(allocation_id(number).raw()); });
    }
    [[nodiscard]] schema::Deployment deployment() const {
        return *state.view().deployment(deployment_id(1));
    }
};

TEST(ApplyRollout, PausingAndResumingBeginItsClocksAnew) {
    Rollout world;
    for (const char* status : {"paused", "running"}) {
        world.wall_ns += 100 * second;
        world.set_status(status);
        const schema::Deployment deployment = world.deployment();
        for (const auto& group : deployment.task_groups()) {
            EXPECT_EQ(group.require_progress_by(), world.wall_ns + deadline) << status;
        }
    }
}

TEST(ApplyRollout, HealthToldByHandMovesTheClockAndIsNoNewsForTheClient) {
    Rollout world;
    const auto before = world.state.view().allocation(allocation_id(1))->body.alloc_modify_index();
    world.wall_ns += 100 * second;
    world.heal(1);
    EXPECT_EQ(world.deployment().task_groups(0).healthy_allocs(), 1);
    EXPECT_EQ(world.deployment().task_groups(0).require_progress_by(), world.wall_ns + deadline);
    const auto row = world.state.view().allocation(allocation_id(1));
    EXPECT_EQ(row->body.alloc_modify_index(), before);
    EXPECT_TRUE(row->body.deployment_status().canary()) << "it still is one";
}

TEST(ApplyRollout, OneGroupIsPromotedByItself) {
    Rollout world;
    world.heal(2);
    world.wall_ns += 100 * second;
    world.change([](auto& body) { body.add_promoted_groups("api"); });
    const schema::Deployment half = world.deployment();
    EXPECT_FALSE(half.task_groups(0).promoted()) << "its canary need not be healthy for that";
    EXPECT_TRUE(half.task_groups(1).promoted());
    EXPECT_EQ(half.task_groups(1).require_progress_by(), world.wall_ns + deadline);
    EXPECT_NE(half.task_groups(0).require_progress_by(), world.wall_ns + deadline);
    EXPECT_NE(half.status_description(), "Deployment is running");
    world.heal(1);
    world.change([](auto& body) { body.set_promote_all(true); });
    EXPECT_EQ(world.deployment().status_description(), "Deployment is running");
}

// ---- versions

TEST(ApplyJobVersions, TaggedOnesAreKeptBesideTheSixThatCount) {
    World world;
    for (int count = 1; count <= 2; ++count) world.register_job(make_job("a", count));
    schema::Entry tag;
    auto& body = *tag.mutable_tag_job_version();
    body.set_namespace_("default");
    body.set_job_id("a");
    body.set_version(0);
    body.mutable_tag()->set_name("golden");
    world.must(tag);
    for (int count = 3; count <= 10; ++count) world.register_job(make_job("a", count));
    std::vector<std::uint64_t> versions;
    const StateView view = world.state.view();
    for (const JobPtr& job : view.job_versions(job_key("a"))) versions.push_back(job->version());
    EXPECT_EQ(versions, (std::vector<std::uint64_t>{0, 4, 5, 6, 7, 8, 9}));
}

TEST(ApplyJobVersions, AnEntrySaysHowManyStay) {
    World world;
    const auto register_keeping = [&world](std::uint32_t kept, int count) {
        schema::Entry entry;
        entry.set_tracked_job_versions(kept);
        *entry.mutable_register_job()->mutable_job() = make_job("a", count);
        world.must(entry);
        std::vector<std::uint64_t> versions;
        const StateView view = world.state.view();
        for (const JobPtr& job : view.job_versions(job_key("a")))
            versions.push_back(job->version());
        return versions;
    };
    using Versions = std::vector<std::uint64_t>;
    for (int count = 1; count <= 7; ++count) register_keeping(8, count);
    EXPECT_EQ(register_keeping(8, 8), (Versions{0, 1, 2, 3, 4, 5, 6, 7}));
    EXPECT_EQ(register_keeping(3, 9), (Versions{6, 7, 8}));
    schema::Entry stable;
    auto& body = *stable.mutable_change_job_stability();
    body.set_namespace_("default");
    body.set_job_id("a");
    body.set_version(8);
    body.set_stable(true);
    world.must(stable);
    EXPECT_EQ(register_keeping(1, 10), (Versions{8, 9})) << "the new one is never the one to go";
}

// ---- status

TEST(ApplyJobStatus, FollowsWhatIsLeftOfTheJob) {
    struct Row {
        const char* why;
        const char* type;
        const char* client;      // of its allocation; none where it is empty
        const char* deployment;  // likewise
        const char* evaluation;
        bool stopped;
        const char* status;
    };
    const Row rows[]{
        {"it has something that lives", "batch", "running", "", "complete", false, "running"},
        {"also where nobody knows how it is", "service", "unknown", "", "complete", false,
         "running"},
        {"it is being rolled out", "service", "failed", "running", "complete", false, "running"},
        {"a pause is no end", "service", "failed", "paused", "complete", false, "running"},
        {"it waits for its turn", "service", "failed", "", "pending", false, "pending"},
        {"it waits for room", "service", "failed", "failed", "blocked", false, "pending"},
        {"nothing is left to do", "batch", "complete", "", "complete", false, "dead"},
        {"it runs wherever a node comes", "system", "", "", "complete", false, "running"},
        {"it runs nowhere any more", "system", "", "", "complete", true, "dead"},
        {"sysbatch work comes to its end", "sysbatch", "complete", "", "complete", false, "dead"},
    };
    for (const Row& row : rows) {
        World world;
        world.register_node(1);
        world.register_job(make_job("a", 1, row.type), 1);
        const schema::Deployment deployment = make_deployment("a");
        const bool rolls = *row.deployment != '\0';
        if (*row.client != '\0') {
            world.place(make_allocation(1, "a"), rolls ? &deployment : nullptr);
            world.report(1, row.client);
        }
        if (rolls && std::string{"running"} != row.deployment) {
            world.must(entries::deployment_status_change(deployment.id(), row.deployment));
        }
        if (row.stopped) {
            world.must(entries::job_stop("a"));
        }
        world.evaluate(make_evaluation(1, "a", row.evaluation));
        const StateView view = world.state.view();
        const JobPtr job = view.job(job_key("a"));
        EXPECT_EQ(job->status(), row.status) << row.why;
        EXPECT_EQ(view.job_version(job_key("a"), job->version())->status(), row.status) << row.why;
    }
}

}  // namespace
}  // namespace drover::state
