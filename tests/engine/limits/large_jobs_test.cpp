// Tests servers with jobs at and beyond the limits, and with evaluations that have crashed them.
#include <gtest/gtest.h>

#include <limits>

#include "engine/client/task/restart_tracker.hpp"
#include "engine/control/mint.hpp"
#include "engine/cron/expression.hpp"
#include "engine/jobspec/jobspec.hpp"
#include "engine/schema/entry.pb.h"
#include "engine/server/snapshots/snapshot.hpp"
#include "engine/state/rules/group_index.hpp"
#include "engine/state/state.hpp"
#include "tests/engine/server/cluster.hpp"
#include "tests/engine/server/requests.hpp"

namespace drover::server {
namespace {

using namespace std::chrono_literals;

constexpr std::int64_t longest_duration = std::numeric_limits<std::int64_t>::max();

bool mentions(const std::string& text, std::string_view part) { return text.contains(part); }

struct LargeJobs : ::testing::Test {
    std::vector<std::string> interrupted;
    std::optional<Cluster> cluster;

    void begin(std::size_t servers = 1, std::uint8_t nodes = 1) {
        cluster.emplace(Cluster::Options{servers, [this](Config& config) {
                                             config.interrupted_evaluations = interrupted;
                                             config.control.heartbeat_ttl_min = 1h;
                                             config.control.heartbeat_failover_ttl = 1h;
                                         }});
        cluster->elect();
        cluster->run_for(2s);
        for (std::uint8_t number = 1; number <= nodes; ++number) {
            call(register_node(number, 4000));
            call(node_status(number, "ready"));
        }
    }
    schema::Response call(schema::Request request) {
        schema::Response response = cluster->call(cluster->elect(), std::move(request));
        cluster->run_for(100ms);
        return response;
    }
    state::StateView view() { return cluster->server(cluster->elect()).view(); }
    std::vector<state::AllocationPtr> live(const std::string& job) {
        return live_allocations(cluster->server(cluster->elect()), job);
    }
    state::EvaluationPtr evaluation(const std::string& raw_id) {
        return view().evaluation(state::to_uuid(raw_id));
    }
    void expect_refused(schema::Request request, std::string_view words) {
        const schema::Response response = call(std::move(request));
        EXPECT_EQ(failure_of(response), Errc::invalid_argument);
        EXPECT_TRUE(mentions(response.failure().message(), words)) << response.failure().message();
    }

    // Registers the job in a copy of the state without checking it, as a release without limits
    // would.
    ComputePlan registered_unchecked(schema::Job job) {
        jobspec::canonicalise(job);
        const control::Mint mint{WallTime{1'700'000'000'000'000'000}, prng};
        const auto entry = control::new_entry(mint);
        auto& body = *entry->mutable_register_job();
        *body.mutable_evaluation() = control::new_evaluation(mint, job, "job-register");
        *body.mutable_job() = std::move(job);
        control::seal(*entry);
        state::State fork = state::State::fork(view(), {view().feature_level()});
        EXPECT_EQ(fork.apply(view().applied_index() + 1, *entry).outcome, state::Applied::done);
        return {
            {}, fork.view(), std::make_shared<schema::Evaluation>(body.evaluation()), mint.wall};
    }
    // Returns the id of the job's pending evaluation.
    std::string store_unchecked(schema::Job job) {
        const ComputePlan plan = registered_unchecked(std::move(job));
        const raft::Raft& raft = cluster->server(cluster->elect()).raft();
        schema::Request restore;
        restore.mutable_restore_snapshot()->set_file(snapshot_file(
            {{}, plan.view, {raft::Index{plan.view.applied_index()}, raft.term(), raft.conf()}}));
        const schema::Response response = call(restore);
        EXPECT_EQ(response.failure().message(), "");
        cluster->run_for(2s);
        return plan.evaluation->id();
    }
    void pause_scheduling(bool paused) {
        schema::Request request;
        auto& configuration =
            *request.mutable_set_scheduler_configuration()->mutable_configuration();
        configuration.set_scheduler_algorithm("binpack");
        configuration.set_pause_eval_broker(paused);
        EXPECT_EQ(call(request).failure().message(), "");
    }

    Prng prng{1};
};

schema::Job job_of_canaries() {
    schema::Job job = service_job("web", 2, 200);
    job.mutable_task_groups(0)->mutable_update()->set_canary(2'000'000'000);
    return job;
}

schema::Request scale(const std::string& job, std::int64_t count) {
    schema::Request request;
    request.mutable_scale_job()->set_job_id(job);
    request.mutable_scale_job()->set_group("web");
    request.mutable_scale_job()->set_count(count);
    return request;
}

schema::Job job_with_ports(int count, int ports) {
    schema::Job job = service_job("ports", count);
    job.set_type("batch");
    auto& network = *job.mutable_task_groups(0)->add_networks();
    for (int i = 1; i <= ports; ++i) {
        auto& port = *network.add_reserved_ports();
        port.set_label("p" + std::to_string(i));
        port.set_value(i);
    }
    return job;
}

TEST_F(LargeJobs, every_way_to_a_large_job_is_refused) {
    begin();
    expect_refused(register_job(job_of_canaries()), "canary is 2000000000, and the limit is 10000");
    schema::Request plan;
    *plan.mutable_plan_job()->mutable_job() = job_of_canaries();
    expect_refused(plan, "canary is 2000000000");

    call(register_job(job_with_ports(0, 100)));
    expect_refused(scale("ports", 50'000), "the 50000 allocations of the job take");

    call(register_job(job_with_ports(20'000, 0)));
    schema::Request preserving = register_job(job_with_ports(1, 100));
    preserving.mutable_register_job()->set_preserve_counts(true);
    expect_refused(preserving, "the 20000 allocations of the job take");

    schema::Request dispatch;
    dispatch.mutable_dispatch_job()->add_meta()->set_value(std::string(8 << 20, 'x'));
    expect_refused(dispatch, "bytes, and the limit is 262144");
    expect_refused(deregister_job(std::string(5000, 'j'), false), "the limit is 1024");
}

TEST_F(LargeJobs, a_stored_job_beyond_a_limit_fails_its_evaluation_and_can_be_stopped) {
    begin(3);
    call(register_job(service_job("web", 2)));
    const auto running = live("web");
    ASSERT_EQ(running.size(), 2U);
    const std::string id = store_unchecked(job_of_canaries());
    EXPECT_EQ(evaluation(id)->status(), "failed");
    EXPECT_TRUE(mentions(evaluation(id)->status_description(), "update.canary is 2000000000"));
    ASSERT_EQ(live("web").size(), 2U);
    EXPECT_EQ(live("web")[0]->id, running[0]->id);
    EXPECT_EQ(call(read_job("web")).job().task_groups(0).update().canary(), 2'000'000'000);
    const std::uint64_t index = view().applied_index();
    cluster->run_for(60s);
    EXPECT_LT(view().applied_index(), index + 5) << "nothing retries it in a loop";

    call(deregister_job("web", false));
    EXPECT_TRUE(live("web").empty());
    schema::Request revert;
    revert.mutable_revert_job()->set_job_id("web");
    revert.mutable_revert_job()->set_version(1);
    expect_refused(revert, "canary is 2000000000");
    call(deregister_job("web", true));
    EXPECT_EQ(view().job({"default", "web"}), nullptr);
    EXPECT_TRUE(cluster->digests_equal());
}

TEST_F(LargeJobs, a_stored_job_with_a_huge_id_is_reached_by_the_beginning_of_it) {
    begin();
    const std::string id(100'000, 'j');
    EXPECT_EQ(evaluation(store_unchecked(service_job(id, 50'000)))->status(), "failed");
    EXPECT_EQ(call(read_job(id.substr(0, 2000))).job().id().size(), id.size());
    EXPECT_FALSE(call(read_job(id.substr(0, 1000))).has_job());
    call(deregister_job(id.substr(0, 2000), true));
    EXPECT_EQ(view().job({"default", id}), nullptr);
}

TEST_F(LargeJobs, a_stored_job_beyond_a_harmless_bound_is_still_planned) {
    begin();
    const std::string id(2000, 'j');
    store_unchecked(service_job(id, 2));
    EXPECT_EQ(live(id).size(), 2U);
}

TEST_F(LargeJobs, a_plan_ends_with_its_budget_or_when_it_is_cancelled) {
    begin(1, 100);
    schema::Job job = job_with_ports(1, 10'000);
    auto& first_task = *job.mutable_task_groups(0)->mutable_tasks(0);
    *first_task.mutable_resources()->add_networks() = job.task_groups(0).networks(0);
    const auto spent = Planner{}.compute(registered_unchecked(job));
    EXPECT_TRUE(mentions(spent->evaluation().status_description(), "limit of 500000000 steps"));

    int polls = 0;
    const auto cancelled = Planner{}.compute(registered_unchecked(service_job("many", 5000)),
                                             [&polls] { return ++polls == 4; });
    EXPECT_EQ(polls, 4);
    EXPECT_EQ(cancelled->evaluation().status(), "failed");
    EXPECT_TRUE(cancelled->plan().placement_batches().empty());
}

TEST_F(LargeJobs, many_groups_are_counted_and_kept_apart_like_few) {
    begin(1, 30);
    schema::Job job = service_job("groups", 1);
    job.add_constraints()->set_operand("distinct_hosts");
    for (int i = 1; i < 40; ++i) {
        *job.add_task_groups() = job.task_groups(0);
        job.mutable_task_groups(i)->set_name("g" + std::to_string(i * 7 % 40));
    }
    call(register_job(job));
    std::set<Uuid> nodes;
    for (const auto& row : live("groups")) {
        nodes.insert(row->node_id);
        EXPECT_EQ(state::indexed_group(row->job, row->body.task_group())->name(),
                  row->body.task_group());
        EXPECT_EQ(state::indexed_group(row->job, "g"), nullptr);
    }
    EXPECT_EQ(live("groups").size(), 30U);
    EXPECT_EQ(nodes.size(), 30U);
    schema::Request read;
    read.mutable_query()->set_job_summary("groups");
    const schema::Response response = call(read);
    int starting = 0, queued = 0;
    for (const auto& group : response.job_summary().summary()) {
        starting += group.starting();
        queued += group.queued();
    }
    EXPECT_EQ(starting, 30);
    EXPECT_EQ(queued, 10);
}

TEST_F(LargeJobs, the_longest_delays_and_deadlines_never_come) {
    begin();
    schema::Job job = service_job("web", 1);
    auto& group = *job.mutable_task_groups(0);
    group.mutable_reschedule_policy()->set_delay(longest_duration);
    group.mutable_reschedule_policy()->set_max_delay(longest_duration);
    group.mutable_update()->set_max_parallel(0);
    EXPECT_EQ(call(register_job(job)).failure().message(), "");
    ASSERT_EQ(live("web").size(), 1U);
    call(report(live("web")[0]->body.unpack(), "failed"));

    schema::Job slow = service_job("slow", 1);
    slow.mutable_update()->set_progress_deadline(longest_duration);
    call(register_job(slow));
    slow.mutable_task_groups(0)->mutable_tasks(0)->set_user("other");
    call(register_job(slow));

    const std::uint64_t index = view().applied_index();
    cluster->run_for(30s);
    EXPECT_LT(view().applied_index(), index + 5);
    EXPECT_TRUE(live("web").empty());
    EXPECT_EQ(view().latest_deployment({"default", "slow"})->status(), "running");
}

TEST_F(LargeJobs, an_evaluation_that_crashed_a_server_twice_fails_and_the_others_are_planned) {
    begin();
    pause_scheduling(true);
    const auto evaluation_of = [&](const char* job) {
        return call(register_job(service_job(job, 1))).job_written().evaluation_id();
    };
    const std::string twice = evaluation_of("twice");
    interrupted = {twice, evaluation_of("once"), twice};
    evaluation_of("never");
    cluster->crash(0);
    cluster->restart(0);
    pause_scheduling(false);
    cluster->run_for(2s);
    EXPECT_EQ(evaluation(twice)->status(), "failed");
    EXPECT_TRUE(mentions(evaluation(twice)->status_description(), "crashed twice"));
    EXPECT_TRUE(mentions(cluster->last_report(0), state::to_uuid(twice).text()));
    EXPECT_TRUE(live("twice").empty());
    EXPECT_EQ(live("once").size(), 1U);
    EXPECT_EQ(live("never").size(), 1U);
}

TEST_F(LargeJobs, a_follower_fails_such_an_evaluation_for_its_leader) {
    auto crashing = std::make_shared<schema::Evaluation>();
    crashing->set_id(node_id(9).raw());
    cluster.emplace(Cluster::Options{
        3, [&](Config& config) { config.interrupted_evaluations.assign(2, crashing->id()); }});
    const std::size_t leader = cluster->elect();
    cluster->run_for(2s);
    std::string description;
    cluster->filter([&](std::size_t, const PeerMessage& message) {
        if (const auto* answer = std::get_if<PlanResponse>(&message)) {
            description = answer->output->evaluation().status_description();
        }
        return true;
    });
    PlanRequest request;
    request.term = cluster->server(leader).raft().term();
    request.evaluation = crashing;
    cluster->deliver(leader, cluster->follower(), request);
    cluster->run_for(1s);
    EXPECT_TRUE(mentions(description, "crashed twice")) << description;
}

TEST(RestartDelay, has_a_floor_and_saturates) {
    Prng prng{1};
    const auto delay_for = [&prng](Duration delay) {
        const client::RestartRules rules{5, 1h, delay, client::OnExhausted::fail, true};
        return client::RestartTracker{{}}.decide(rules, client::Ending::failed, {}, prng).delay;
    };
    EXPECT_GE(delay_for(0s), 1s);
    EXPECT_LE(delay_for(0s), 1250ms);
    EXPECT_EQ(delay_for(Duration::max()), Duration::max());
}

TEST(RareSchedules, are_found_across_years_or_known_never_to_fire) {
    using namespace std::chrono;
    const auto next = [](const char* text, year_month_day from) {
        return cron::Expression::parse(text)->next(local_days{from} + 12h);
    };
    EXPECT_EQ(next("0 0 30 2 *", 2026y / 1 / 1), std::nullopt);
    EXPECT_EQ(next("0 0 31W 2,4,6,9,11 *", 2026y / 1 / 1), std::nullopt);
    EXPECT_EQ(next("0 0 29 2 * 2027-2099/2", 2026y / 1 / 1), std::nullopt);
    EXPECT_EQ(next("0 0 29 2 *", 2028y / 2 / 29), local_days{2032y / 2 / 29});
    EXPECT_EQ(next("0 0 * 2 5#5", 2026y / 1 / 1), local_days{2036y / 2 / 29});
    // Both months have 31 days and begin on a Wednesday, but the first was searched only in part.
    EXPECT_EQ(next("0 0 1 7,10 *", 2025y / 10 / 1), local_days{2026y / 7 / 1});
}

}  // namespace
}  // namespace drover::server
