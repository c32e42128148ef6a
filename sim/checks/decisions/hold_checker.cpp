#include "sim/checks/decisions/hold_checker.hpp"

#include <algorithm>

#include "engine/state/features.hpp"

namespace drover::sim {
namespace {

bool has_hold(const state::StateView& view) {
    return view.scheduler_configuration() && view.scheduler_configuration()->held();
}

void check_no_decision(const Commit& commit) {
    const auto require = commit.rules_for("held", "the held cluster");
    commit.for_each_change<state::Allocations>([&](const auto& was, const auto& now) {
        require(!commit.is_automatic(), "changes an allocation");
        require(!was || !now || now->body.restart_granted() <= was->body.restart_granted(),
                "grants a restart");
    });
    if (!commit.is_automatic()) return;
    commit.for_each_change<state::Nodes>(
        [&](const auto&, const auto&) { require(false, "changes a node"); });
    commit.for_each_change<state::Jobs>(
        [&](const auto&, const auto&) { require(false, "changes a job"); });
}

void check_time_left(const Commit& commit, WallTime began) {
    const auto require = [&](const std::string& subject, std::int64_t was, std::int64_t now,
                             std::int64_t length) {
        const Duration left = std::min(WallTime{was} - began, Duration{length});
        commit.require("held", left <= Duration{} || WallTime{now} - commit.time() >= left, subject,
                       "has lost time during the hold");
    };
    for (const auto& was : commit.before.deployments()) {
        const auto now = commit.after.deployment(state::to_uuid(was->id()));
        for (int i = 0; was->status() == "running" && i < was->task_groups_size(); ++i)
            require("the deployment of " + was->job_id(), was->task_groups(i).require_progress_by(),
                    now->task_groups(i).require_progress_by(),
                    was->task_groups(i).progress_deadline());
    }
    for (const state::NodePtr& was : commit.before.nodes()) {
        require("the drain of " + was->name(), was->drain_strategy().force_deadline(),
                commit.after.node(state::to_uuid(was->id()))->drain_strategy().force_deadline(),
                was->drain_strategy().deadline());
    }
}

}  // namespace

void HoldChecker::check(const Commit& commit) {
    const bool was_held = has_hold(commit.before), is_held = has_hold(commit.after);
    if (is_held && std::ranges::all_of(commit.bases, has_hold)) check_no_decision(commit);
    if (was_held == is_held || !commit.entry.has_change_scheduler_configuration()) return;
    if (was_held && began_) check_time_left(commit, *began_);
    began_.reset();
    if (is_held && commit.after.tables().feature_level >= state::hold_deadlines_level)
        began_ = commit.time();
}

}  // namespace drover::sim
