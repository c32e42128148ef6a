#include "sim/model/tasks/changes.hpp"

#include <cctype>

#include "sim/model/tasks/stops.hpp"

namespace drover::sim::task_model {

// Changes that overlap share one restart, which replaces their signals and scripts.
void files_changed(Task& task, const Change& change, Instant now) {
    Process& process = task.process;
    if (!task.serves()) return;
    Instant due = later(now, change.splay);
    if (!process.actions.empty()) due = std::max(due, process.actions_due);
    process.actions_due = due;
    process.actions.insert(change.actions.begin(), change.actions.end());
    if (!change.restarts) return;
    if (change.is_rolling || process.is_adopted) {
        process.has_outdated_files = true;
    } else if (process.restart.earliest == never) {
        process.restart = {now, due};
    }
}

// A task whose allocation is ending may already be stopping, and then ignores the result.
void script_ended(Allocation& allocation, Task& task, const schema::ChangeScript& script,
                  bool has_failed, Instant now) {
    if (!task.serves()) return;
    const bool fails_task = has_failed && script.fail_on_error();
    if (!allocation.may_end(now)) {
        task.expect_event(has_failed ? "Task hook failed" : "Task hook message");
        if (fails_task) task.process.script_failed_at = now;
    }
    if (fails_task) allow_abrupt_end(allocation, StopOrder::Kind::script_failed, now);
}

void identity_received(Task& task, const std::string& name, WallTime received,
                       const StepContext& context) {
    const auto& all = task.block->identities();
    const auto block = std::ranges::find(all, name, &schema::WorkloadIdentity::name);
    if (block == all.end() || block->ttl() <= 0) return;
    const Duration ttl{block->ttl()}, age = std::max(context.wall - received, Duration{});
    const Duration wait = ttl / 5 * 2 - age;
    const Renewal next{{later(context.now, wait), later(context.now, std::max(ttl / 2 - age, {}))},
                       context.wall + wait,
                       received};
    if (!std::exchange(task.process.identities[name], next).is_requested) return;

    Change change{.restarts = block->change_mode() == "restart"};
    if (block->change_mode() == "signal") {
        for (char& letter : change.actions.emplace_back(block->change_signal()))
            letter = static_cast<char>(std::toupper(static_cast<unsigned char>(letter)));
    }
    files_changed(task, change, context.now);
}

void judge_action(const Allocation& allocation, Task& task, const std::string& action,
                  StepContext& context) {
    const bool is_owed = task.process.actions.erase(action) != 0;
    const Window& restart = task.process.restart;
    const bool is_replaced = restart.earliest < context.now && restart.latest != never &&
                             !allocation.may_end(context.now);
    context.require(Rule::stop_cause, is_owed && !is_replaced, "task ", task.name(),
                    action.starts_with("SIG") ? " gets " + action : " runs a script",
                    " without a cause");
    context.count(Rule::due);
    if (action.starts_with("SIG")) task.expect_event("Signaling");
}

void judge_renewal(Task& task, const std::string& name, StepContext& context) {
    Renewal& renewal = task.process.identities[name];
    if (std::exchange(renewal.is_requested, true)) return;
    // guides/identities.md: "If the node's clock is set back to more than a minute before it got an
    // identity, the agent has that signed again."
    const bool is_from_future = renewal.received - context.wall > std::chrono::minutes{1};
    context.require(Rule::due,
                    is_from_future || context.now >= renewal.window.earliest ||
                        context.wall >= renewal.allowed_from,
                    "identity ", name, " is renewed before 40 % of its ttl");
}

void add_change_obligations(const Task& task, Obligation& obligation) {
    const Process& process = task.process;
    if (!task.serves()) return;
    if (!process.actions.empty() && process.restart.earliest == never)
        obligation.add(std::max(process.actions_due, process.running_since), "the signal or script",
                       task.name());
    for (const auto& [name, renewal] : process.identities) {
        if (!renewal.is_requested)
            obligation.add(std::max(renewal.window.latest, process.running_since),
                           "the renewal of an identity", task.name());
    }
}

}  // namespace drover::sim::task_model
