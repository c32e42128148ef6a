#include "sim/model/tasks/stops.hpp"

#include "engine/base/sometimes.hpp"
#include "sim/model/tasks/services.hpp"

namespace drover::sim::task_model {
namespace {

using namespace std::chrono_literals;
using OrderKind = StopOrder::Kind;

// Giving an order again never postpones it.
StopOrder& give_order(Allocation& allocation, OrderKind kind, Instant now, Window window) {
    StopOrder& order = allocation.orders[kind];
    order.given_at = std::min(order.given_at, now);
    order.window = {std::min(order.window.earliest, window.earliest),
                    std::min(order.window.latest, window.latest)};
    if (allocation.prepared_at == never) order.ends_poststop = true;
    return order;
}

bool is_plugin(const Task& task) { return task.block->has_csi_plugin_config(); }

Instant after_group_delay(const Allocation& allocation, Instant time) {
    if (allocation.row->desired_transition().no_shutdown_delay()) return time;
    return later(time, Duration{allocation.group->shutdown_delay()});
}

// Returns when the tasks that stop before this one had all ended.
Instant turn_of(const Allocation& allocation, const Task& task) {
    Instant turn = Instant::min();
    for (const Task& other : allocation.tasks) {
        if (!is_poststop(*other.block) && stop_rank(*other.block) < stop_rank(*task.block))
            turn = std::max(turn, other.has_ended() ? other.ended_at : never);
    }
    return turn;
}

// A stalled agent begins the task's shutdown delay late.
Window ordered_stop(const Allocation& allocation, const Task& task, Instant stalled_until = {}) {
    const Instant turn = turn_of(allocation, task);
    const bool is_hurried = allocation.row->desired_transition().no_shutdown_delay();
    const Duration delay{is_hurried ? 0 : task.block->shutdown_delay()};
    Window stop;
    for (const auto& [kind, order] : allocation.orders) {
        if (is_poststop(*task.block) && !order.ends_poststop) continue;
        // An allocation that has failed as a whole stops all tasks at once.
        const bool keeps_turns = !order.skips_delays || kind == OrderKind::cut_off;
        const Instant from = keeps_turns ? std::max(order.window.earliest, turn) : order.given_at;
        stop.earliest = std::min(stop.earliest, order.skips_delays ? from : later(from, delay));
        if (is_poststop(*task.block) && kind != OrderKind::run_limit) continue;
        const Instant until =
            std::max({order.window.latest, turn, task.process.running_since, stalled_until});
        stop.latest = std::min(stop.latest, later(until, delay));
    }
    return stop;
}

Duration rolling_delay(const Allocation& allocation, const Task& task) {
    return Duration{std::max(task.block->shutdown_delay(), allocation.group->shutdown_delay())};
}

bool has_restart_slot(const Allocation& allocation, const Task& task) {
    const std::uint64_t slot = allocation.row->restart_granted();
    return slot != 0 && slot != allocation.used_restart_slot &&
           (task.process.has_outdated_files || task.owes_job_restart);
}

void begin_rolling_restart(const Allocation& allocation, Task& task) {
    task.owes_job_restart = false;
    const std::uint64_t slot = allocation.row->restart_granted();
    if (slot != allocation.job_restart_slot) task.process.template_slot = slot;
}

// A restart without a delay shows no sign while it waits for the tasks that stop before it.
void follow_held_restarts(Allocation& allocation, Instant now) {
    for (Task& task : allocation.tasks) {
        if (task.phase != Phase::running || task.process.stop_cause != StopCause::none ||
            !has_restart_slot(allocation, task) || rolling_delay(allocation, task) != 0s)
            continue;
        const auto stops_first = [&](const Task& other) {
            return stop_rank(*other.block) < stop_rank(*task.block) && other.has_process();
        };
        if (!allocation.any_task(stops_first)) continue;
        task.process.stop_cause = StopCause::ambiguous;
        task.process.restart.earliest = now;
    }
}

bool may_be_unhealthy(const Allocation& allocation, const Task& task, Instant now) {
    const Duration plugin_timeout{task.block->csi_plugin_config().health_timeout()};
    if (is_plugin(task) && !task.process.was_healthy_plugin &&
        now - task.process.running_since >= plugin_timeout)
        return true;
    return std::ranges::any_of(allocation.checks, [&](const Check& check) {
        return is_subject(check, task) && check.history.allows_restart();
    });
}

StopCause cause_of_stop(const Allocation& allocation, const Task& task, Instant now) {
    const Process& process = task.process;
    if (process.stop_cause != StopCause::none && now >= process.restart.earliest)
        return process.stop_cause;
    std::vector<StopCause> causes;
    if (now >= ordered_stop(allocation, task).earliest) causes.push_back(StopCause::order);
    if (may_be_unhealthy(allocation, task, now)) causes.push_back(StopCause::unhealthy);
    if (now >= process.restart.earliest ||
        (has_restart_slot(allocation, task) && rolling_delay(allocation, task) == 0s))
        causes.push_back(StopCause::restart);
    if (causes.empty()) return StopCause::none;
    return causes.size() == 1 ? causes.front() : StopCause::ambiguous;
}

// A stop that the node has decided alone has an event that says why.
void expect_reason_of_stop(const Allocation& allocation, Task& task) {
    const auto only = allocation.orders.begin();
    if (allocation.orders.size() != 1 || only->second.given_at <= task.process.running_since ||
        is_poststop(*task.block))
        return;
    if (only->first == OrderKind::cut_off) task.expect_event("Killing");
    if (only->first == OrderKind::run_limit) task.expect_event("Max Run Duration Exceeded");
    if (only->first == OrderKind::sibling) task.expect_event(only->second.event);
}

// A rolling restart or an earlier agent may have announced the delay, and a forced stop has none.
void expect_shutdown_delay(const Allocation& allocation, Task& task) {
    if (task.block->shutdown_delay() > 0 && !task.is_leaving && !task.process.predates_agent &&
        !allocation.orders.contains(OrderKind::forced))
        task.expect_event("Waiting for shutdown delay or Skipping shutdown delay");
}

std::string_view event_of_ended_sibling(const Allocation& allocation) {
    bool has_leader = false, has_failure = false;
    for (const Task& task : allocation.tasks) {
        if (!task.has_ended() || is_poststop(*task.block)) continue;
        has_failure |= task.has_failed;
        has_leader |= !task.has_failed && task.block->leader();
    }
    if (has_leader)
        return has_failure ? "Leader Task Dead or Sibling Task Failed" : "Leader Task Dead";
    return has_failure ? "Sibling Task Failed" : "Main Tasks Dead";
}

}  // namespace

// A CSI plugin stays until the node's volumes are unmounted.
void follow_desired_status(Allocation& allocation, Instant now) {
    const bool is_stopped = allocation.row->desired_status() != "run";
    if (allocation.row->desired_transition().force()) {
        const bool is_due = !allocation.any_task(is_plugin) &&
                            (is_stopped || allocation.row->client_status() == "failed" ||
                             !allocation.row->desired_transition().migrate());
        StopOrder& order =
            give_order(allocation, OrderKind::forced, now, {now, is_due ? now : never});
        order.skips_delays = order.ends_poststop = true;
        // The kill has its event even if the process exits by itself in the same step.
        for (Task& task : allocation.tasks) task.was_forced = task.was_forced || !task.has_ended();
    }
    if (!is_stopped) return;
    const Instant delayed = after_group_delay(allocation, now);
    give_order(allocation, OrderKind::servers, now,
               {allocation.any_task(&Task::has_process) ? delayed : now,
                allocation.any_task(is_plugin) ? never : delayed});
    if (allocation.has_registered_services)
        allocation.report_due = std::min(allocation.report_due, now);
}

void allow_abrupt_end(Allocation& allocation, OrderKind kind, Instant now) {
    StopOrder& order = give_order(allocation, kind, now, {now, never});
    order.skips_delays = order.ends_poststop = order.may_fail = true;
}

void follow_client_status(Allocation& allocation, const std::string& status, Instant now) {
    if (status != "failed" && status != "complete" && status != "lost") return;
    StopOrder& order = give_order(allocation, OrderKind::given_up, now, {now, never});
    const auto is_lost_poststop = [](const Task& task) {
        return task.phase == Phase::lost && is_poststop(*task.block);
    };
    if (allocation.any_task(is_lost_poststop)) order.ends_poststop = true;
    if (status == "failed") order.skips_delays = order.may_fail = true;
}

// An allocation must not go on with a volume that the servers may have given to another.
void follow_claims(Allocation& allocation, const schema::CsiWork& work, Instant now) {
    const auto is_valid = [&](const schema::CsiClaim& claim) {
        return claim.alloc_id() == allocation.row->id() && claim.state() < schema::CsiClaim::ENDING;
    };
    for (const auto& volume : allocation.row->allocated_resources().shared().volumes()) {
        const auto has_claim = [&](const schema::CsiAttachment& attachment) {
            return attachment.volume_id() == volume.csi().volume_id() &&
                   std::ranges::any_of(attachment.claims(), is_valid);
        };
        if (volume.has_csi() && std::ranges::none_of(work.attachments(), has_claim))
            allow_abrupt_end(allocation, OrderKind::setup_failed, now);
    }
}

// A setup fails if one of its volumes is being changed, or is gone.
void follow_host_volumes(Allocation& allocation, const schema::AllocationList& list, Instant now) {
    if (allocation.any_task(&Task::has_process)) return;
    for (const auto& binding : allocation.row->allocated_resources().shared().volumes()) {
        if (binding.has_csi() || list.unchanged_volumes().contains(binding.volume_id())) continue;
        const auto volume =
            std::ranges::find(list.host_volumes(), binding.volume_id(), &schema::HostVolume::id);
        if (volume == list.host_volumes().end() ||
            (volume->has_operation() && !volume->operation().is_done()))
            allow_abrupt_end(allocation, OrderKind::setup_failed, now);
    }
}

// An allocation that waits for the restore of a volume fails after five attempts.
void follow_volume_plugins(Allocation& allocation, const StepContext& context) {
    constexpr int attempts_awaited = 5;
    for (const auto& [volume, failures] : context.agent.volume_failures) {
        if (failures < attempts_awaited || allocation.any_task(&Task::has_process)) continue;
        const auto& bindings = allocation.row->allocated_resources().shared().volumes();
        if (std::ranges::count(bindings, volume, &schema::VolumeBinding::volume_id) != 0)
            allow_abrupt_end(allocation, OrderKind::setup_failed, context.now);
    }
}

// An agent that starts or wakes up close to the limit gives the servers a last few seconds.
void follow_silence(Allocation& allocation, const StepContext& context) {
    const Duration limit = stop_on_client_after(*allocation.group);
    const Agent& agent = context.agent;
    const Instant now = context.now;
    // "A node without such a group notices that only when the first one arrives."
    const bool has_jumped_in_silence = agent.clock_jumped_at > now - agent.silence_min;
    const Instant returned_at =
        std::max({agent.started_at, agent.clock_jumped_at,
                  has_jumped_in_silence ? allocation.received_at : Instant::min()});
    const Duration left = limit - agent.silence_max;
    if (limit <= 0s || left > (returned_at == now ? 5s : 0s)) return;
    // A new allocation may arrive at the same instant as the response that ends the silence.
    const auto earlier = allocation.orders.find(OrderKind::cut_off);
    const bool is_first = earlier == allocation.orders.end() || earlier->second.given_at == now;
    const bool is_new = allocation.prepared_at == never && is_first;
    const bool is_due =
        !is_new && now - returned_at > 6s &&
        agent.silence_min - 1s > std::max<Duration>(limit, agent.heartbeat_ttl + 4s) &&
        !allocation.any_task(is_plugin);
    // A contact within the grace period sets a new limit, which is at least 4 s away.
    if (agent.started_at == now) allocation.spared_until = is_first ? now + 4s : now;
    StopOrder& order = give_order(allocation, OrderKind::cut_off, now,
                                  {std::max(now, allocation.spared_until),
                                   is_due ? after_group_delay(allocation, now) : never});
    order.skips_delays = true;
    order.may_fail = is_batch(*allocation.job);
    if (returned_at == now) allocation.grace_until = now + 5s;
}

void follow_ended_tasks(Allocation& allocation, Instant now) {
    follow_held_restarts(allocation, now);
    const auto ends_others = [](const Task& task) {
        return task.has_ended() && !is_poststop(*task.block) &&
               (task.has_failed || task.block->leader());
    };
    const auto needs_sidecars = [](const Task& task) {
        return task.has_work() && !is_sidecar(*task.block);
    };
    if (!allocation.any_task(&Task::has_work)) return;
    if (!allocation.any_task(ends_others) && allocation.any_task(needs_sidecars)) return;
    StopOrder& order =
        give_order(allocation, OrderKind::sibling, now, {now, after_group_delay(allocation, now)});
    if (order.event.empty()) order.event = event_of_ended_sibling(allocation);
}

void follow_run_limit(Allocation& allocation) {
    const Duration limit{allocation.group->max_run_duration()};
    if (limit <= 0s || !is_batch(*allocation.job)) return;
    const Instant end = later(allocation.first_start, limit);
    const Duration error = allocation.was_adopted ? allocation.clock_steps : 0s;
    const Instant earliest = saturating_sub(end, error);
    allocation.orders[OrderKind::run_limit] = {
        .given_at = earliest,
        .window = {earliest, after_group_delay(allocation, later(end, error))},
        .ends_poststop = true};
}

void judge_leaving(const Allocation& allocation, Task& task, StepContext& context) {
    const bool is_resumed = task.process.stop_cause != StopCause::none;
    context.require(Rule::stop_cause, is_resumed || has_restart_slot(allocation, task), "task ",
                    task.name(), " begins a rolling restart that the servers have not granted");
    const Instant end = later(context.now, rolling_delay(allocation, task));
    task.process.stop_cause = StopCause::restart;
    task.process.restart = {end, end};
    task.is_leaving = true;
    if (is_resumed) return;
    begin_rolling_restart(allocation, task);
    task.expect_event("Waiting for shutdown delay");
}

void judge_stop(const Allocation& allocation, Task& task, const std::string& signal,
                Duration timeout, StepContext& context) {
    Process& process = task.process;
    const bool is_kill = timeout == 0s && allocation.orders.contains(OrderKind::forced);
    context.require(
        Rule::stop,
        signal == task.block->kill_signal() && (timeout == kill_timeout(*task.block) || is_kill),
        "task ", task.name(), " is not stopped with its kill_signal and kill_timeout");
    if (is_kill) process.is_kill_sent = true;
    const Instant now = context.now, sent_at = std::exchange(process.stop_sent_at, now);
    if (std::exchange(process.is_stop_sent, true)) {
        return context.require(Rule::stop, now >= later(sent_at, timeout), "task ", task.name(),
                               " is stopped again before its kill_timeout");
    }
    const StopCause cause = cause_of_stop(allocation, task, now);
    const bool is_allowed = cause != StopCause::none;
    const bool is_coming = allocation.may_end(now) || process.restart.earliest != never ||
                           has_restart_slot(allocation, task);
    context.require(Rule::stop_cause, is_allowed || is_coming, "task ", task.name(),
                    " is stopped without a cause");
    context.require(Rule::stop, is_allowed, "task ", task.name(),
                    " is stopped before its turn, or before the end of its shutdown_delay");
    context.count(Rule::due);
    const bool is_decided_now = process.stop_cause == StopCause::none &&
                                (cause == StopCause::unhealthy || cause == StopCause::restart);
    if (is_decided_now && !task.is_paused && !process.predates_agent)
        task.expect_event("Restart Signaled");
    if (cause == StopCause::restart && process.restart.earliest == never)
        begin_rolling_restart(allocation, task);
    if (cause != StopCause::order) process.restart = {now, now};
    process.stop_cause = cause;
    if (cause == StopCause::order) {
        expect_reason_of_stop(allocation, task);
        expect_shutdown_delay(allocation, task);
    }
    const bool has_short_pause = !task.is_paused && process.paused_at == now;
    if (has_short_pause) SOMETIMES("checks.pause_ends_in_its_step");
    if (cause == StopCause::order || (!task.is_paused && !has_short_pause))
        task.expect_event("Killing");
}

void add_stop_obligation(const Allocation& allocation, const Task& task, const StepContext& context,
                         Obligation& obligation) {
    const Process& process = task.process;
    const auto forced = allocation.orders.find(OrderKind::forced);
    if (forced != allocation.orders.end() && task.phase == Phase::running && !process.is_kill_sent)
        obligation.add(std::max(forced->second.window.latest, process.running_since),
                       "the forced stop", task.name());
    if (task.phase != Phase::running || process.is_stop_sent) return;
    const Instant ordered = ordered_stop(allocation, task, context.agent.stalled_until).latest;
    obligation.add(task.is_leaving ? std::max(ordered, process.restart.latest) : ordered,
                   "the stop", task.name());
    obligation.add(later(std::max(process.script_failed_at, process.running_since),
                         Duration{task.block->shutdown_delay()}),
                   "the stop after the failed script", task.name());
    const bool awaits_others = allocation.any_task([&](const Task& other) {
        return stop_rank(*other.block) < stop_rank(*task.block) && other.has_process() &&
               other.process.stop_cause != StopCause::none;
    });
    if (!allocation.may_end(context.now) && !awaits_others)
        obligation.add(std::max(process.restart.latest, process.running_since),
                       "the restart or pause", task.name());
}

}  // namespace drover::sim::task_model
