#include "sim/checks/tasks/agent_monitor.hpp"

#include "engine/base/duration.hpp"
#include "sim/checks/sampling/sampler.hpp"
#include "sim/checks/tasks/allocation_step.hpp"
#include "sim/model/tasks/events.hpp"
#include "sim/model/tasks/obligations.hpp"
#include "sim/model/tasks/stops.hpp"
#include "sim/script/workloads/cluster_import.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

// Each step looks at every tracked allocation, so this bounds its cost on a dense node.
constexpr std::size_t tracked_allocations_max = 32;

constexpr std::array<CheckName, task_model::rule_count> check_of_rule{
    "stop-cause", "task-stop", "task-restart", "task-start", "task-due", "health", "data"};

bool is_write(const client::Effect& effect) {
    return std::holds_alternative<client::WriteState>(effect);
}

// The trace gets the task events, which tell the agent's side, and the report the latest ones.
void fail_allocation(World& world, CheckName check, const NodeProcess& node, const Uuid& id,
                     const std::string& text) {
    std::string name, latest_events;
    for (const client::AllocationSummary& allocation : node.allocations()) {
        if (allocation.id != id) continue;
        name = " (" + allocation.name + ")";
        for (const client::TaskSummary& task : allocation.tasks) {
            for (const schema::TaskEvent& event : task.state->events()) {
                const Duration age =
                    world.wall(world.endpoint_of_node(node.number())) - WallTime{event.time()};
                world.trace.remark(
                    world.now(), "task.event", node.number() + 1,
                    task.name + ", " + duration_text(age) + " ago: " + event.display_message());
            }
            if (task.state->events().empty()) continue;
            const schema::TaskEvent& latest = *task.state->events().rbegin();
            latest_events +=
                "\n  the agent says of task " + task.name + ": " + latest.type() +
                (latest.display_message().empty() ? "" : ": " + latest.display_message());
        }
    }
    world.fail(check, "allocation " + id.text() + name + " on " + node.name() + ": " + text +
                          latest_events);
}

}  // namespace

void AgentMonitor::step_begins(World& world, const NodeProcess& node,
                               std::span<const client::Input> inputs) {
    const Endpoint machine = world.endpoint_of_node(node.number());
    began_at_ = world.now();
    now_ = world.now(machine);
    wall_ = world.wall(machine);
    if (session_.incarnation != node.agent_incarnation()) restart(world, node);
    if (std::exchange(resumed_at_, std::min(node.resumes_at(), began_at_)) < node.resumes_at()) {
        session_.agent.stalled_until = now_;
        stall_ended_at_ = began_at_;
    }
    follow_clock();
    judge_obligations(world, node);

    inputs_.assign(inputs.begin(), inputs.end());
    list_ = nullptr;
    has_contact_ = false;
    new_rows_.clear();
    task_model::Agent& agent = session_.agent;
    for (const client::Input& input : inputs_) {
        if (const auto* const response = std::get_if<client::ResponseReceived>(&input))
            take_response(node, *response);
        if (const auto* const call = std::get_if<client::VolumePluginEnded>(&input)) {
            int& failures = agent.volume_failures[call->volume.raw()];
            failures = call->error.empty() ? 0 : failures + 1;
        }
        if (std::holds_alternative<client::AbandonClusterAsked>(input))
            memory_.has_abandoned_cluster = true;
        if (std::holds_alternative<client::StateWriteFailed>(input)) agent.is_disk_failing = true;
        if (std::holds_alternative<client::StateWritten>(input)) agent.is_disk_failing = false;
    }
    agent.silence_min = now_ - session_.answered_at;
    agent.silence_max = now_ - memory_.contact_at;
}

// A write holds all that the agent has learned until then. An agent that had nothing left to write
// must remember everything.
void AgentMonitor::restart(World& world, const NodeProcess& node) {
    if (session_.awaited_sync)
        memory_ = node.disk.synced_writes() >= *session_.awaited_sync ? writing_ : written_;
    session_ = {node.agent_incarnation(), {now_, now_}, {}, now_};
    judge_quarantines(world, node);
    written_ = memory_;
    for (auto& [id, tracked] : memory_.allocations) {
        agent_restarted(tracked.allocation, now_);
        tracked.obligation = {};
        for (task_model::Task& task : tracked.allocation.tasks) {
            task.process.is_adopted =
                world.part<ClusterImport>().is_adopted({id, task.name(), task.attempt});
            tracked.allocation.was_adopted |= task.process.is_adopted;
        }
    }
}

void AgentMonitor::judge_quarantines(World& world, const NodeProcess& node) {
    for (const auto& [id, tracked] : memory_.allocations) {
        const auto progress = node.progress(id);
        const bool has_cause =
            node.disk.has_damaged(id) || std::ranges::count(node.crashes(), id) > 1;
        world.judge("stop-cause");
        if (progress && progress->is_quarantined == has_cause) continue;
        fail_allocation(world, "stop-cause", node, id,
                        (!progress   ? "the restarted agent has forgotten it"
                         : has_cause ? "it is not quarantined"
                                     : "it is quarantined without a cause"));
    }
}

void AgentMonitor::follow_clock() {
    const Duration offset = Duration{wall_.value()} - now_.time_since_epoch();
    const Duration before = std::exchange(memory_.wall_offset, offset);
    if (before == Duration{} || offset == before) return;
    session_.agent.clock_jumped_at = now_;
    for (auto& [id, tracked] : memory_.allocations) {
        if (tracked.allocation.first_start != task_model::never)
            tracked.allocation.clock_steps += std::chrono::abs(offset - before);
    }
    if (offset - before >= std::chrono::seconds{1}) session_.pacing.clock_stepped_ahead();
    memory_.contact_at = saturating_sub(memory_.contact_at, std::max(offset - before, Duration{}));
}

// An agent that has just woken up does not trust the answer to an earlier heartbeat.
void AgentMonitor::take_response(const NodeProcess& node, const client::ResponseReceived& input) {
    session_.contact.received(input, now_);
    if (const auto heartbeat = session_.contact.heartbeat_in(input)) {
        if (session_.agent.clock_jumped_at != now_) memory_.contact_at = heartbeat->sent_at;
        session_.answered_at = now_;
        session_.agent.heartbeat_ttl = std::max(session_.agent.heartbeat_ttl, heartbeat->ttl);
        has_contact_ = true;
        if (!heartbeat->is_registration) {
            follow_catalog_epoch(input.response->node_written().catalog_epoch());
            follow_node_status(input.response->node_written().status());
        }
    }
    const schema::AllocationList* const list = session_.contact.list_in(input);
    if (list == nullptr) return;
    list_ = list;
    for (const schema::Allocation& row : list->allocations()) {
        if (!node.progress(state::to_uuid(row.id()))) new_rows_.push_back(&row);
    }
}

// "The report is resent when a heartbeat response says that the servers may have dropped the
// instances."
void AgentMonitor::follow_catalog_epoch(std::uint64_t epoch) {
    if (std::exchange(session_.catalog_epoch, epoch) == epoch) return;
    for (auto& [id, tracked] : memory_.allocations) {
        task_model::Allocation& allocation = tracked.allocation;
        if (allocation.has_registered_services && !allocation.may_end(now_))
            allocation.report_due = std::min(allocation.report_due, now_);
    }
}

// "A node that returns is `initializing` ... until it has reported the ones that it has." A report
// since the last heartbeat may have done that already.
void AgentMonitor::follow_node_status(const std::string& status) {
    const Instant previous = std::exchange(session_.status_heard_at, now_);
    if (status != "initializing" || session_.contact.has_reported_since(previous)) return;
    for (auto& [id, tracked] : memory_.allocations) {
        task_model::Allocation& allocation = tracked.allocation;
        if (allocation.any_task(&task_model::Task::serves) && !allocation.may_end(now_))
            allocation.report_due = std::min(allocation.report_due, now_);
    }
}

void AgentMonitor::judge_obligations(World& world, const NodeProcess& node) const {
    for (const auto& [id, tracked] : memory_.allocations) {
        const task_model::Obligation& obligation = tracked.obligation;
        if (obligation.due >= now_ - task_model::reaction_time) continue;
        world.judge("task-due");
        if (world.excuses("stalled-agent", stall_ended_at_)) continue;
        fail_allocation(
            world, "task-due", node, id,
            obligation.action +
                (obligation.task.empty() ? "" : " of task " + std::string{obligation.task}) +
                " was due " + duration_text(now_ - obligation.due) + " ago");
    }
}

void AgentMonitor::stepped(World& world, const NodeProcess& node,
                           std::span<const client::Effect> effects) {
    for (const client::Effect& effect : effects) {
        if (const auto* const request = std::get_if<client::SendRequest>(&effect))
            session_.contact.sent(*request, now_);
        if (const auto* const write = std::get_if<client::WriteState>(&effect))
            judge_write(world, node, *write);
    }
    for (const schema::Allocation* const row : new_rows_) {
        const Uuid id = state::to_uuid(row->id());
        if (!node.progress(id)) continue;
        const bool is_wanted =
            follows_every_job_ || world.part<Sampler>().touches_job(row->job_id());
        if (world.omits("tasks",
                        !is_wanted || memory_.allocations.size() >= tracked_allocations_max))
            continue;
        const auto job = listed_job(*list_, *row);
        if (!job) continue;
        world.omit("imported-tasks", {1, 0});
        Tracked& tracked = memory_.allocations[id] = {task_model::placed(*row, job, now_)};
        tracked.allocation.migration.is_local =
            node.progress(state::to_uuid(row->previous_allocation())).has_value();
    }

    const AgentStep step{inputs_, effects, list_, node.fingerprinted()};
    session_.pacing.judge(world, node, step, now_);
    session_.calls.judge(world, node, step, now_);
    session_.disk.judge(world, node, step);
    session_.registrations.judge(world, node, step, session_.disk);
    session_.files.judge(world, node, step, now_, session_.contact.connected_since());
    task_model::StepContext context{now_, wall_, session_.agent};
    for (auto next = memory_.allocations.begin(); next != memory_.allocations.end();) {
        auto& [id, tracked] = *next;
        const auto progress = node.progress(id);
        const bool is_there = progress && !progress->is_quarantined;
        const bool is_followed =
            is_there && judge_allocation_step(step, id, *progress, tracked.allocation, context);
        const bool goes_on = is_followed && !tracked.allocation.is_end_reported;
        if (!goes_on) world.omits("changed-tasks", is_there && !is_followed);
        if (const auto violation = std::exchange(context.violation, {})) {
            fail_allocation(world, check_of_rule.at(static_cast<std::size_t>(violation->rule)),
                            node, id, violation->text);
        }
        tracked.obligation =
            next_obligation(tracked.allocation, session_.contact.connected_since(), context);
        next = goes_on ? std::next(next) : memory_.allocations.erase(next);
    }
    for (std::size_t rule = 0; rule < check_of_rule.size(); ++rule)
        world.judge(check_of_rule.at(rule), context.cases.at(rule));

    for (const client::Effect& effect : effects) {
        if (const auto* const request = std::get_if<client::SendRequest>(&effect))
            judge_registration(world, node, *request->request);
    }
    judge_stored_contact(world, node, effects);
    follow_write(node, effects);
    if (world.now() - began_at_ > task_model::reaction_time / 4) {
        session_.agent.stalled_until = world.now(world.endpoint_of_node(node.number()));
        stall_ended_at_ = world.now();
    }
}

void AgentMonitor::judge_write(World& world, const NodeProcess& node,
                               const client::WriteState& write) {
    constexpr int repetitions_max = 20;
    const auto is_same = [](const auto& one, const auto& other) {
        return one.first == other.first &&
               (one.second && other.second ? *one.second == *other.second
                                           : one.second == other.second);
    };
    const bool repeats = !session_.agent.is_disk_failing &&
                         std::ranges::equal(write.changes, session_.last_write.changes, is_same);
    session_.last_write = write;
    session_.repeated_writes = repeats ? session_.repeated_writes + 1 : 0;
    world.judge("idle");
    if (session_.repeated_writes > repetitions_max)
        world.fail("idle", node.name() + " writes the same records again and again");
}

// Servers that were started empty can refuse a node with tasks only if it names its cluster.
void AgentMonitor::judge_registration(World& world, const NodeProcess& node,
                                      const schema::Request& request) const {
    if (!request.has_register_node() || memory_.has_abandoned_cluster) return;
    world.judge("ownership");
    const auto goes_on = [&](const auto& entry) {
        const task_model::Allocation& allocation = entry.second.allocation;
        return !allocation.may_end(now_) && allocation.any_task(&task_model::Task::has_process);
    };
    if (!request.register_node().has_owner() && std::ranges::any_of(memory_.allocations, goes_on))
        world.fail("ownership", node.name() + " runs tasks, and registers without its cluster");
}

// stop_on_client_after counts from the last contact, also after a restart of the agent. The agent
// may ignore one answer, and an open write delays the next one.
void AgentMonitor::judge_stored_contact(World& world, const NodeProcess& node,
                                        std::span<const client::Effect> effects) {
    constexpr int unstored_contacts_max = 3;
    const auto needs_contact = [](const auto& entry) {
        const task_model::Allocation& allocation = entry.second.allocation;
        return task_model::stop_on_client_after(*allocation.group) > Duration{} &&
               allocation.any_task(&task_model::Task::has_process);
    };
    if (!has_contact_ || session_.awaited_sync || session_.agent.is_disk_failing ||
        std::ranges::none_of(memory_.allocations, needs_contact))
        return;
    world.judge("task-due");
    session_.unstored_contacts =
        std::ranges::any_of(effects, is_write) ? 0 : session_.unstored_contacts + 1;
    if (session_.unstored_contacts > unstored_contacts_max)
        world.fail("task-due", node.name() + " does not store its last contact with the servers");
}

void AgentMonitor::follow_write(const NodeProcess& node, std::span<const client::Effect> effects) {
    for (const client::Input& input : inputs_) {
        if (!std::holds_alternative<client::StateWritten>(input)) continue;
        written_ = std::exchange(writing_, {});
        session_.awaited_sync.reset();
    }
    if (std::ranges::none_of(effects, is_write)) return;
    writing_ = memory_;
    session_.awaited_sync = node.disk.synced_writes() + 1;
}

}  // namespace drover::sim
