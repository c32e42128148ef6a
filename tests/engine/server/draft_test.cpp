// What becomes of operators' and nodes' requests before anything is proposed, rule by rule.
#include "engine/server/writes/draft.hpp"

#include <gtest/gtest.h>

#include "engine/schema/allocation.pb.h"
#include "engine/schema/deployment.pb.h"
#include "engine/schema/job.pb.h"
#include "engine/schema/node.pb.h"
#include "engine/schema/objects/task_events.hpp"
#include "engine/state/features.hpp"
#include "tests/engine/scheduler/harness.hpp"
#include "tests/engine/state/entries.hpp"

namespace drover::server {
namespace {

using namespace scheduler::testing;

// A state, and whoever drafts on it and has the drafts carried out.
struct Desk {
    Harness harness;
    Prng ids{1};

    [[nodiscard]] Result<Draft> ask(const schema::Request& request) {
        const state::StateView view = harness.view();
        return draft({view, request, {harness.wall, ids}});
    }
    control::EntryPtr grant(const schema::Request& request) {
        auto drafted = ask(request);
        if (!drafted) {
            ADD_FAILURE() << drafted.error().message;
            return nullptr;
        }
        if (drafted->entry) harness.apply(*drafted->entry);
        return drafted->entry;
    }
    [[nodiscard]] std::string refusal(const schema::Request& request) {
        const auto drafted = ask(request);
        return drafted ? "" : drafted.error().message;
    }
};

// ---- nodes

schema::Request heartbeat(const char* status) {
    schema::Request request;
    request.mutable_update_node_status()->set_node_id(node_id(1).raw());
    request.mutable_update_node_status()->set_status(status);
    return request;
}

TEST(DraftNode, only_a_change_of_status_is_written_down) {
    Desk desk;
    desk.harness.add_nodes(1);
    desk.harness.run(make_job("web", 1));
    EXPECT_EQ(desk.grant(heartbeat("ready")), nullptr);
    const auto down = desk.grant(heartbeat("down"));
    ASSERT_NE(down, nullptr);
    ASSERT_EQ(down->change_node_status().evaluations_size(), 1);
    EXPECT_EQ(down->change_node_status().evaluations(0).job_id(), "web");
    const auto back = desk.grant(heartbeat("ready"));
    ASSERT_NE(back, nullptr);
    EXPECT_EQ(back->change_node_status().status(), "initializing") << "it has not told how it is";
    EXPECT_EQ(back->change_node_status().event().message(), "Node re-registered");
    EXPECT_EQ(back->change_node_status().evaluations_size(), 0)
        << "nothing can be placed there yet";
}

schema::Request drain(std::int64_t deadline) {
    schema::Request request;
    request.mutable_update_node_drain()->set_node_id(node_id(1).raw());
    request.mutable_update_node_drain()->mutable_spec()->set_deadline(deadline);
    return request;
}

TEST(DraftNode, the_deadline_of_a_drain_becomes_a_moment_and_its_beginning_stays) {
    Desk desk;
    desk.harness.add_nodes(1);
    const WallTime begun = desk.harness.wall;
    const auto strategy = [&] { return desk.harness.view().node(node_id(1))->drain_strategy(); };
    desk.grant(drain(minute.count()));
    EXPECT_EQ(strategy().force_deadline(), (begun + minute).value());
    desk.harness.wall = begun + second;
    desk.grant(drain(0));
    EXPECT_EQ(strategy().force_deadline(), 0) << "none any more";
    desk.grant(drain(-1));
    EXPECT_EQ(strategy().force_deadline(), desk.harness.wall.value()) << "at once";
    EXPECT_EQ(strategy().started_at(), begun.value());
    EXPECT_EQ(desk.harness.view().node(node_id(1))->scheduling_eligibility(), "ineligible");
}

TEST(DraftNode, work_comes_back_to_a_node_only_where_that_is_asked_for) {
    for (const bool eligible : {false, true}) {
        Desk desk;
        desk.harness.add_nodes(1);
        desk.harness.register_job(make_job("agent", 1, "system"));
        desk.grant(drain(0));
        schema::Request off;
        off.mutable_update_node_drain()->set_node_id(node_id(1).raw());
        off.mutable_update_node_drain()->set_mark_eligible(eligible);
        const auto entry = desk.grant(off);
        EXPECT_EQ(entry->change_node_drain().evaluations_size(), eligible ? 1 : 0);
        const auto node = desk.harness.view().node(node_id(1));
        EXPECT_EQ(node->scheduling_eligibility(), eligible ? "eligible" : "ineligible");
        EXPECT_EQ(node->last_drain().status(), "canceled");
        EXPECT_EQ(desk.grant(off), nullptr) << "there is nothing more to do";
    }
}

TEST(DraftNode, eligibility_is_not_for_a_node_that_drains) {
    Desk desk;
    desk.harness.add_nodes(1);
    desk.harness.register_job(make_job("agent", 1, "system"));
    schema::Request change;
    change.mutable_update_node_eligibility()->set_node_id(node_id(1).raw());
    change.mutable_update_node_eligibility()->set_eligibility("eligible");
    EXPECT_EQ(desk.grant(change), nullptr) << "it is";
    desk.grant(drain(0));
    EXPECT_EQ(desk.refusal(change),
              "can not set node's scheduling eligibility to eligible while it is draining");
    schema::Entry over;
    over.mutable_change_node_drain()->set_node_id(node_id(1).raw());
    over.mutable_change_node_drain()->set_outcome("complete");
    desk.harness.apply(over);
    const auto back = desk.grant(change);
    ASSERT_NE(back, nullptr);
    EXPECT_EQ(back->change_node_eligibility().evaluations_size(), 1) << "system jobs come back";
}

// ---- what clients report

TEST(DraftReport, makes_a_job_be_looked_at_again_where_something_can_be_done) {
    struct Row {
        const char* why;
        const char* before;
        const char* now;
        bool reschedules;
        bool purged;
        const char* trigger;
    };
    const Row rows[]{
        {"it runs", "pending", "running", true, false, ""},
        {"a service has no end of its own", "running", "complete", true, false, "alloc-failure"},
        {"it may be placed anew", "running", "failed", true, false, "alloc-failure"},
        {"it may not", "running", "failed", false, false, ""},
        {"it is found again", "unknown", "running", true, false, "reconnect"},
        {"found again, and broken", "unknown", "failed", true, false, "reconnect"},
        {"nobody knows its job", "running", "complete", true, true, "job-deregister"},
    };
    for (const Row& row : rows) {
        Desk desk;
        desk.harness.add_nodes(1);
        auto job = make_job("web", 2);
        if (!row.reschedules) group_of(job).clear_reschedule_policy();
        desk.harness.run(job);
        schema::Request request;
        for (const auto& live : desk.harness.live("web")) {
            desk.harness.report(live, row.before);
            auto& news = *request.mutable_update_allocations()->add_allocations();
            news.set_id(live->id.raw());
            news.set_client_status(row.now);
        }
        if (row.purged) desk.harness.deregister("web", true);
        const auto entry = desk.grant(request);
        ASSERT_NE(entry, nullptr) << row.why;
        const auto& evaluations = entry->update_allocations().evaluations();
        ASSERT_EQ(evaluations.size(), *row.trigger == '\0' ? 0 : 1) << row.why;
        for (const auto& one : evaluations) EXPECT_EQ(one.triggered_by(), row.trigger) << row.why;
    }
}

TEST(DraftReport, a_service_without_a_main_task_is_not_replaced_when_it_ends) {
    Desk desk;
    desk.harness.add_nodes(1);
    auto job = make_job("web", 1);
    group_of(job).mutable_tasks(0)->mutable_lifecycle()->set_hook("prestart");
    desk.harness.run(job);
    schema::Request report;
    auto& update = *report.mutable_update_allocations()->add_allocations();
    update.set_id(desk.harness.live("web").at(0)->id.raw());
    update.set_client_status("complete");
    const auto entry = desk.grant(report);
    ASSERT_NE(entry, nullptr);
    EXPECT_EQ(entry->update_allocations().evaluations_size(), 0);
    // Earlier releases would replace it, so it waits for a feature level.
    schema::Request registration;
    auto& submitted = *registration.mutable_register_job()->mutable_job();
    submitted.set_id("other");
    submitted.add_task_groups()->set_name("group");
    auto& task = *submitted.mutable_task_groups(0)->add_tasks();
    task.set_name("task");
    task.set_driver("mock_driver");
    task.mutable_lifecycle()->set_hook("prestart");
    const std::string refusal = desk.refusal(registration);
    EXPECT_NE(refusal.find("needs level 4"), std::string::npos) << refusal;
    desk.harness.apply(entries::level_change(4));
    EXPECT_EQ(desk.refusal(registration), "");
}

TEST(DraftReport, who_was_out_of_reach_is_looked_at_once_more_when_it_runs) {
    Desk desk;
    desk.harness.add_nodes(1);
    auto job = make_job("web", 1);
    group_of(job).mutable_disconnect()->set_lost_after(minute.count() * 10);
    desk.harness.run(job);
    desk.harness.run_all("web");
    desk.harness.set_status(1, "disconnected");
    desk.harness.evaluate("web");
    desk.harness.set_status(1, "ready");
    for (const char* status : {"pending", "running"}) {
        schema::Request request;
        auto& news = *request.mutable_update_allocations()->add_allocations();
        news.set_id(desk.harness.live("web").at(0)->id.raw());
        news.set_client_status(status);
        const auto entry = desk.grant(request);
        ASSERT_NE(entry, nullptr) << status;
        ASSERT_EQ(entry->update_allocations().evaluations_size(), 1) << status;
        EXPECT_EQ(entry->update_allocations().evaluations(0).triggered_by(), "reconnect");
        desk.harness.apply(*entry);
    }
}

// A node repeats all that it knows of an allocation with each change of it.
schema::Request report_of(const state::AllocationRow& row, bool healthy) {
    schema::Request request;
    auto& news = *request.mutable_update_allocations()->add_allocations();
    news.set_id(row.id.raw());
    news.set_namespace_("default");
    news.set_node_id(row.node_id.raw());
    news.set_job_id("web");
    news.set_task_group("group");
    news.set_client_status("running");
    auto& task = *news.add_task_states();
    task.set_task("task");
    task.set_state("running");
    *task.add_events() = schema::usual_event("Started");
    if (healthy) news.mutable_deployment_status()->set_healthy(true);
    return request;
}

TEST(DraftReport, is_written_down_as_far_as_it_is_news) {
    Desk desk;
    desk.harness.apply(entries::level_change(state::reports_level));
    desk.harness.add_nodes(1);
    desk.harness.run(make_job("web", 1));
    const auto first = desk.grant(report_of(*desk.harness.live("web")[0], false));
    ASSERT_EQ(first->update_allocations().allocations_size(), 1);
    EXPECT_EQ(first->update_allocations().allocations(0).job_id(), "");
    EXPECT_EQ(first->update_allocations().allocations(0).task_states_size(), 1);

    const auto second = desk.grant(report_of(*desk.harness.live("web")[0], true));
    EXPECT_EQ(second->update_allocations().allocations_size(), 0);
    ASSERT_EQ(second->update_allocations().with_known_tasks_size(), 1);
    EXPECT_EQ(second->update_allocations().with_known_tasks(0).task_states_size(), 0);
    const auto row = desk.harness.live("web")[0];
    ASSERT_EQ(row->body.task_states().size(), 1U);
    EXPECT_EQ(row->body.task_states()[0].state(), "running");
    EXPECT_TRUE(row->body.deployment_status().healthy());
}

TEST(DraftReport, is_written_down_whole_below_the_level_of_shorter_ones) {
    Desk desk;
    desk.harness.add_nodes(1);
    desk.harness.run(make_job("web", 1));
    for (const bool healthy : {false, true}) {
        const auto request = report_of(*desk.harness.live("web")[0], healthy);
        const auto entry = desk.grant(request);
        ASSERT_EQ(entry->update_allocations().allocations_size(), 1);
        auto written = entry->update_allocations().allocations(0);
        written.clear_modify_time();
        EXPECT_EQ(written.SerializeAsString(),
                  request.update_allocations().allocations(0).SerializeAsString());
    }
}

TEST(DraftReport, is_not_taken_from_a_node_that_must_show_itself_first) {
    Desk desk;
    desk.harness.add_nodes(1);
    desk.harness.run(make_job("web", 1));
    schema::Request request;
    auto& news = *request.mutable_update_allocations()->add_allocations();
    news.set_id(desk.harness.live("web")[0]->id.raw());
    news.set_client_status("running");
    for (const char* status : {"down", "disconnected"}) {
        desk.harness.set_status(1, status);
        EXPECT_NE(desk.refusal(request).find("must heartbeat"), std::string::npos) << status;
    }
    desk.harness.set_status(1, "initializing");
    EXPECT_NE(desk.grant(request), nullptr);
}

// ---- deployments

struct Rollout : Desk {
    Rollout() {
        harness.add_nodes(1);
        harness.deploy(job(0));  // the first version is stable
        harness.run(job(1));
    }
    // Two groups: one goes back by itself, the other does not.
    static schema::Job job(int revision) {
        auto made = make_job("web", 1);
        set_update(made, 1);
        auto& pair = *group_of(made).mutable_tasks(0)->add_env();
        pair.set_key("REVISION");
        pair.set_value(std::to_string(revision));
        auto& other = *made.add_task_groups();
        other = made.task_groups(0);
        other.set_name("api");
        other.mutable_update()->set_auto_revert(true);
        return made;
    }
    [[nodiscard]] schema::Request request(schema::UpdateDeploymentRequest::Action action) const {
        schema::Request made;
        auto& update = *made.mutable_update_deployment();
        update.set_deployment_id(harness.view().latest_deployment({"default", "web"})->id());
        update.set_action(action);
        return made;
    }
    [[nodiscard]] std::string in_group(const std::string& group) const {
        for (const auto& row : harness.live("web")) {
            if (row->body.task_group() == group && row->body.job_version() == 1) {
                return row->id.raw();
            }
        }
        ADD_FAILURE() << "nothing of " << group;
        return {};
    }
};

using Wish = schema::UpdateDeploymentRequest;

TEST(DraftDeployment, health_set_by_hand_fails_it_and_goes_back_only_for_groups_that_do) {
    for (const std::string group : {"web", "api"}) {
        Rollout rollout;
        auto request = rollout.request(Wish::SET_HEALTH);
        request.mutable_update_deployment()->add_unhealthy_allocation_ids(rollout.in_group(group));
        const schema::DeploymentChange change = rollout.grant(request)->change_deployment();
        EXPECT_EQ(change.status().status(), "failed");
        EXPECT_EQ(change.status().description(),
                  std::string{"Failed due to unhealthy allocations"} +
                      (group == "api" ? " - rolling back to job version 0" : ""));
        EXPECT_EQ(change.has_revert_to(), group == "api");
        EXPECT_TRUE(change.has_evaluation());
    }
}

TEST(DraftDeployment, healthy_ones_alone_leave_its_status) {
    Rollout rollout;
    auto request = rollout.request(Wish::SET_HEALTH);
    request.mutable_update_deployment()->add_healthy_allocation_ids(rollout.in_group("web"));
    const schema::DeploymentChange change = rollout.grant(request)->change_deployment();
    EXPECT_FALSE(change.has_status());
    EXPECT_EQ(change.evaluation().triggered_by(), "deployment-watcher");
}

TEST(DraftDeployment, each_wish_says_what_became_of_it) {
    struct Row {
        Wish::Action action;
        const char* status;
        const char* description;
        bool evaluated;
    };
    const Row rows[]{
        {Wish::PAUSE, "paused", "Deployment is paused", false},
        {Wish::RESUME, "running", "Deployment is running", true},
        {Wish::FAIL, "failed", "Deployment marked as failed - rolling back to job version 0", true},
    };
    Rollout rollout;
    for (const Row& row : rows) {
        const schema::DeploymentChange change =
            rollout.grant(rollout.request(row.action))->change_deployment();
        EXPECT_EQ(change.status().status(), row.status);
        EXPECT_EQ(change.status().description(), row.description);
        EXPECT_EQ(change.has_evaluation(), row.evaluated) << row.status;
    }
    EXPECT_NE(rollout.refusal(rollout.request(Wish::PAUSE)).find("can't pause terminal deployment"),
              std::string::npos);
}

// ---- evaluations

void pause(Desk& desk) {
    schema::Entry entry;
    entry.mutable_change_scheduler_configuration()->mutable_configuration()->set_pause_eval_broker(
        true);
    desk.harness.apply(entry);
}

schema::Request deletion(const std::vector<std::string>& ids, bool skip = false) {
    schema::Request request;
    for (const auto& id : ids) request.mutable_delete_evaluations()->add_evaluation_ids(id);
    request.mutable_delete_evaluations()->set_skip_needed(skip);
    return request;
}

TEST(DraftEvaluations, are_deleted_while_they_are_paused_and_only_if_nothing_needs_them) {
    Desk desk;
    desk.harness.add_nodes(1);
    desk.harness.run(make_job("web", 1));
    desk.harness.run_all("web");
    const std::string needed{desk.harness.live("web")[0]->body.eval_id()};
    std::vector<std::string> pending;
    for (int i = 0; i < 3; ++i) {
        pending.push_back(desk.harness.add_evaluation("web")->id());
    }
    EXPECT_EQ(desk.refusal(deletion({pending[0]})),
              "eval broker is enabled; eval broker must be paused to delete evals");
    pause(desk);
    EXPECT_NE(desk.refusal(deletion({pending[0], needed})).find("is not safe to delete"),
              std::string::npos);
    EXPECT_NE(desk.refusal(deletion({node_id(9).raw()})).find("eval not found"), std::string::npos);
    EXPECT_EQ(desk.grant(deletion({pending[0]}))->reap().evaluation_ids_size(), 1);
    const auto rest = desk.grant(deletion({pending[0], pending[1], needed, pending[2]}, true));
    EXPECT_EQ(rest->reap().evaluation_ids_size(), 2) << "what is needed, or gone, is left out";
    EXPECT_TRUE(desk.harness.view().evaluation(state::to_uuid(needed)));
    EXPECT_EQ(desk.grant(deletion({needed}, true)), nullptr);
    EXPECT_NE(desk.refusal(deletion(std::vector<std::string>(7282, needed))).find("at most 7281"),
              std::string::npos);
}

}  // namespace
}  // namespace drover::server
