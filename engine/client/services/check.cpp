#include "engine/client/services/check.hpp"

#include <algorithm>
#include <utility>

#include "engine/client/instants.hpp"

namespace drover::client {
namespace {

using Outcome = ProbeResult::Outcome;

constexpr Duration shortest_probe_pause = std::chrono::milliseconds{100};
constexpr Duration consul_poll_pause = std::chrono::seconds{1};
// Extra time, beyond the check's timeout, to wait for a result: the host may queue probes.
constexpr Duration probe_grace_period = std::chrono::seconds{30};

CheckStatus initial_status(const schema::ServiceCheck& check) {
    if (check.initial_status() == "passing") return CheckStatus::passing;
    if (check.initial_status() == "warning") return CheckStatus::warning;
    return check.initial_status() == "critical" ? CheckStatus::critical : CheckStatus::pending;
}

}  // namespace

Check::Check(CheckTargetPtr target, const CheckSubject& subject, bool is_resumed, const Turn& turn)
    : summary_{std::move(target), CheckStatus::pending, {}, turn.wall} {
    reconcile(subject, turn);
    if (!is_resumed || !subject.runs) return;
    summary_.status = CheckStatus::unknown;
    awaits_listener_ = false;
    due_ = turn.now;
}

bool Check::is_run_by_consul() const {
    return summary_.target->consul_cluster && rules().type() != "script";
}

Duration Check::interval() const {
    return std::max(Duration{rules().interval()}, shortest_probe_pause);
}

void Check::reconcile(const CheckSubject& subject, const Turn& turn) {
    if (subject == subject_) return;
    const bool ran = std::exchange(subject_, subject).runs;
    if (!ran || !subject.runs) {
        const CheckStatus status = subject.runs ? initial_status(rules()) : CheckStatus::pending;
        summary_ = {summary_.target, status, {}, turn.wall};
        successes_ = failures_ = 0;
    }
    begin(turn);
}

// Refused connections count only after half an interval. Until then the task is probed early, to
// notice quickly that it listens, unless the job sets `initial_status`.
void Check::begin(const Turn& turn) {
    began_ = turn.now;
    in_flight_ = 0;
    failing_since_.reset();
    wants_restart_ = false;
    is_spread_ = false;
    const bool is_at_once = rules().initial_status().empty();
    // If the check was passing before one of its tasks ended, a refused connection counts at once.
    awaits_listener_ = is_at_once && summary_.status != CheckStatus::passing &&
                       summary_.status != CheckStatus::warning;
    due_ = is_at_once ? turn.now : after(turn.now, interval() / 2);
}

std::optional<Instant> Check::deadline() const {
    if (!subject_.runs) return std::nullopt;
    return in_flight_ != 0 ? timeout_at_ : due_;
}

void Check::advance(std::uint64_t number, Turn& turn) {
    if (in_flight_ != 0) return take({Outcome::critical, 0, "the probe was never answered"}, turn);
    in_flight_ = number;
    timeout_at_ =
        after(after(turn.now, std::max(Duration{rules().timeout()}, {})), probe_grace_period);
    turn.ask(RunProbe{{summary_.target->allocation, summary_.target->id, number}, summary_.target});
}

void Check::on(const ProbeEnded& event, Turn& turn) {
    if (in_flight_ != 0 && event.key.number == in_flight_) take(event.result, turn);
}

void Check::take(const ProbeResult& result, Turn& turn) {
    in_flight_ = 0;
    const Instant counts_from = after(began_, interval() / 2);
    if (awaits_listener_ && result.outcome == Outcome::refused && due_ < counts_from) {
        const Duration pause = std::max((turn.now - began_) / 2, shortest_probe_pause);
        due_ = std::min(after(turn.now, pause), counts_from);
        return;
    }
    awaits_listener_ = false;
    summary_.latest = result;
    summary_.at = turn.wall;
    if (result.outcome != Outcome::unknown) {
        count(result.outcome);
        watch_for_restart();
    }
    Duration pause = is_run_by_consul() ? std::min(interval(), consul_poll_pause) : interval();
    // Add jitter once, so that checks that started together do not keep running together.
    if (summary_.status == CheckStatus::passing && !std::exchange(is_spread_, true)) {
        pause = turn.prng.between(shortest_probe_pause, pause);
    }
    due_ = std::max(after(due_, pause), after(turn.now, shortest_probe_pause));
}

void Check::count(Outcome outcome) {
    const bool has_failed = outcome == Outcome::critical || outcome == Outcome::refused;
    successes_ = has_failed ? 0 : successes_ + 1;
    failures_ = has_failed ? failures_ + 1 : 0;
    const bool is_counted = is_run_by_consul();  // Consul applies the thresholds itself
    if (!has_failed) {
        if (!is_counted && successes_ < rules().success_before_passing()) return;
        summary_.status = outcome == Outcome::warning ? CheckStatus::warning : CheckStatus::passing;
    } else if (is_counted || failures_ >= rules().failures_before_critical()) {
        summary_.status = CheckStatus::critical;
    } else if (rules().failures_before_warning() > 0 &&
               failures_ >= rules().failures_before_warning() &&
               summary_.status == CheckStatus::passing) {
        summary_.status = CheckStatus::warning;
    }
}

// Applies check_restart. `limit` consecutive failures span `limit - 1` intervals.
void Check::watch_for_restart() {
    const schema::CheckRestart& restart = rules().check_restart();
    // A critical check whose latest probe succeeded is recovering, and does not count as failing.
    const bool fails = (summary_.status == CheckStatus::critical && failures_ > 0) ||
                       (summary_.status == CheckStatus::warning && !restart.ignore_warnings());
    const bool counts = restart.limit() > 0 && subject_.may_be_restarted &&
                        due_ >= after(began_, std::max(Duration{restart.grace()}, {}));
    if (!fails || !counts) return failing_since_.reset();
    if (!failing_since_) {
        failing_since_ = due_;
        failures_since_ = 0;
    }
    // Time alone is not enough, because a stalled agent has skipped probes.
    if (++failures_since_ < restart.limit()) return;
    wants_restart_ = (due_ - *failing_since_) / interval() >= restart.limit() - 1;
}

bool Check::blocks_health() const {
    if (summary_.status == CheckStatus::passing || rules().on_update() == "ignore") return false;
    return summary_.status != CheckStatus::warning || rules().on_update() != "ignore_warnings";
}

}  // namespace drover::client
