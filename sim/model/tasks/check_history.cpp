#include "sim/model/tasks/check_history.hpp"

#include <algorithm>
#include <utility>

namespace drover::sim::task_model {

void CheckHistory::start(Instant now) {
    stop();
    if (block_->initial_status() == "passing") status_ = Status::passing;
    if (block_->initial_status() == "warning") status_ = Status::warning;
    if (block_->initial_status() == "critical") status_ = Status::failing;
    begin_grace(now);
}

void CheckHistory::resume(Instant now) {
    stop();
    status_ = Status::unknown;
    run_ = {now, now};
}

void CheckHistory::begin_grace(Instant now) {
    const bool probes_at_once = block_->initial_status().empty();
    run_ = {now, probes_at_once ? now : later(now, interval() / 2)};
    run_.forgives_refusals = probes_at_once && status_ > Status::warning;
}

// One interval may be short, which spreads checks that have started together.
void CheckHistory::probe_sent(std::uint64_t number, bool asks_consul, StepContext& context) {
    const bool is_regular = run_.has_result && !asks_consul &&
                            run_.sent_at > context.agent.stalled_until + reaction_time;
    if (is_regular && context.now - run_.sent_at < interval() - reaction_time) ++run_.early_probes;
    context.require(Rule::due, run_.early_probes <= 1, "check ", block_->name(),
                    " runs more often than its interval says");
    asks_consul_ = asks_consul;
    run_.open_probe = number;
    run_.sent_at = context.now;
    run_.probe_due = never;
}

void CheckHistory::probe_ended(std::uint64_t number, Probe result, const StepContext& context) {
    if (number != run_.open_probe) return;
    run_.open_probe = 0;
    run_.probe_due = later(context.now, interval());
    if (result == Probe::refused && run_.forgives_refusals) {
        const Instant counts_from = later(run_.began_at, interval() / 2);
        if (run_.sent_at < counts_from) {
            run_.probe_due = std::max(counts_from, context.now);
            return;
        }
        is_borderline_ = is_borderline_ || run_.sent_at > counts_from;
        if (is_borderline_) --run_.early_probes;
    }
    run_.forgives_refusals = false;
    run_.has_result = true;
    if (result == Probe::unanswered) return;
    update_status(result);
    count_for_restart(context);
}

void CheckHistory::time_out(const StepContext& context) {
    constexpr Duration queue_time = std::chrono::seconds{30};
    if (run_.open_probe != 0 &&
        context.now - run_.sent_at - queue_time >= Duration{block_->timeout()})
        probe_ended(run_.open_probe, Probe::failed, context);
}

// Consul applies the thresholds itself.
void CheckHistory::update_status(Probe result) {
    if (result == Probe::passed || result == Probe::warned) {
        failures_ = 0;
        if (++successes_ < block_->success_before_passing() && !asks_consul_) return;
        status_ = result == Probe::passed ? Status::passing : Status::warning;
        is_borderline_ = false;
        return;
    }
    successes_ = 0;
    if (++failures_ == block_->failures_before_warning() && status_ == Status::passing)
        status_ = Status::warning;
    if (failures_ >= block_->failures_before_critical() || asks_consul_) status_ = Status::failing;
    if (failures_ > std::max(block_->failures_before_critical(), 1)) is_borderline_ = false;
}

void CheckHistory::count_for_restart(const StepContext& context) {
    const schema::CheckRestart& restart = block_->check_restart();
    const bool fails = status_ == Status::warning ? !restart.ignore_warnings()
                                                  : status_ == Status::failing && failures_ > 0;
    const Instant grace_end = later(run_.began_at, Duration{restart.grace()});
    const bool is_possible = fails && run_.sent_at >= grace_end;
    const bool is_sure =
        is_possible && !is_borderline_ &&
        run_.sent_at - reaction_time >= std::max(grace_end, context.agent.stalled_until) &&
        context.now - run_.sent_at < reaction_time;
    run_.possible_failures = is_possible ? run_.possible_failures + 1 : 0;
    run_.sure_failures = is_sure ? run_.sure_failures + 1 : 0;
    if (run_.sure_failures == 1) run_.surely_failing_since = run_.sent_at;
}

bool CheckHistory::counts_as_healthy() const {
    return status_ == Status::passing || block_->on_update() == "ignore" ||
           (status_ == Status::warning && block_->on_update() == "ignore_warnings");
}

bool CheckHistory::allows_restart() const {
    const std::int64_t limit = block_->check_restart().limit();
    return limit > 0 && run_.possible_failures >= limit;
}

// The agent asks Consul more often than Consul probes, so only the time says how often it failed.
bool CheckHistory::demands_restart() const {
    const std::int64_t limit = block_->check_restart().limit();
    return limit > 0 && run_.sure_failures >= limit &&
           (!asks_consul_ || (run_.sent_at - run_.surely_failing_since) / interval() >= limit);
}

}  // namespace drover::sim::task_model
