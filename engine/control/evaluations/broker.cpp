// See broker.hpp.
#include "engine/control/evaluations/broker.hpp"

#include <algorithm>
#include <utility>

#include "engine/base/ensure.hpp"
#include "engine/base/saturating.hpp"
#include "engine/base/sometimes.hpp"
#include "engine/schema/evaluation.pb.h"
#include "engine/state/rules/future_times.hpp"

namespace drover::control {

JobKey job_of(const schema::Evaluation& evaluation) {
    return {evaluation.namespace_(), evaluation.job_id()};
}

Uuid id_of(const schema::Evaluation& evaluation) {
    return Uuid::from_raw(evaluation.id()).value_or(Uuid{});
}

Broker::ReadyOrder Broker::ready_order(const schema::Evaluation& evaluation) {
    return {-std::int64_t{evaluation.priority()}, evaluation.create_index(), id_of(evaluation)};
}

Broker::PendingOrder Broker::pending_order(const schema::Evaluation& evaluation) {
    return {-std::int64_t{evaluation.priority()}, ~evaluation.modify_index(), id_of(evaluation)};
}

// What is left of its wait. A new leader does not begin it anew; nor does a wall clock that differs
// from that of the leader before make it any longer.
Duration Broker::delay_of(const schema::Evaluation& evaluation, WallTime wall) {
    if (evaluation.wait_until() != 0) {
        SOMETIMES("control.evaluation_delayed");
        const WallTime created{evaluation.create_time()};
        return WallTime{evaluation.wait_until()} -
               (state::is_in_future(created, wall) ? created : wall);
    }
    const Duration wait{evaluation.wait()};
    if (wait <= Duration::zero() || evaluation.create_time() == 0) return wait;
    return std::clamp<Duration>(WallTime{evaluation.create_time()} + wait - wall, Duration::zero(),
                                wait);
}

void Broker::enqueue(EvaluationPtr evaluation, Instant now, WallTime wall) {
    const Uuid id = id_of(*evaluation);
    if (known_.contains(id)) return;
    const Duration delay = delay_of(*evaluation, wall);
    Known& known = known_[id];
    known.evaluation = std::move(evaluation);
    known.due = saturating_add(now, std::max(delay, Duration::zero()));
    if (delay <= Duration::zero()) return admit(known);
    known.place = Place::waiting;
    set_timer(known, saturating_add(now, delay));
}

// Into its job's place, or behind whoever holds it.
void Broker::admit(Known& known) {
    const Uuid id = id_of(*known.evaluation);
    const auto [holder, first] = job_holder_.try_emplace(job_of(*known.evaluation), id);
    if (holder->second == id) return make_ready(known);
    ENSURE(!first);
    known.place = Place::pending;
    pending_[holder->first].insert(pending_order(*known.evaluation));
}

void Broker::make_ready(Known& known) {
    known.place = Place::ready;
    ready_.insert(ready_order(*known.evaluation));
}

void Broker::set_timer(Known& known, std::optional<Instant> at) {
    const Uuid id = id_of(*known.evaluation);
    if (known.timer) timers_.erase({*known.timer, id});
    known.timer = at;
    if (at) timers_.insert({*at, id});
}

const Broker::ReadyOrder& Broker::next_ready() const {
    return ready_.contains(starved_) ? starved_ : *ready_.begin();
}

// Jobs of high priority may bring work faster than it is done, and must not starve the others.
void Broker::find_starved(Instant now) {
    constexpr Duration wait_max = std::chrono::seconds{30}, interval = std::chrono::seconds{2};
    if (now < next_starvation_check_) return;
    next_starvation_check_ = now + interval;
    starved_ = {};
    Instant oldest = now - wait_max;
    for (const ReadyOrder& order : ready_) {
        const Instant due = known_.at(std::get<Uuid>(order)).due;
        if (due < oldest) std::tie(oldest, starved_) = std::tie(due, order);
    }
}

const EvaluationPtr& Broker::first() const {
    ENSURE(!ready_.empty());
    return known_.at(std::get<Uuid>(next_ready())).evaluation;
}

EvaluationPtr Broker::dequeue(Instant now) {
    if (!has_work()) return nullptr;
    const Uuid id = std::get<Uuid>(ready_.extract(next_ready()).value());
    Known& known = known_.at(id);
    ENSURE(known.place == Place::ready);
    known.place = Place::out;
    known.deliveries += 1;
    known.dequeued = now;
    set_timer(known, now + config_.evaluation_nack_timeout);
    return known.evaluation;
}

void Broker::nack(const Uuid& id, Instant now) {
    const auto found = known_.find(id);
    if (found == known_.end() || found->second.place != Place::out) return;
    Known& known = found->second;
    set_timer(known, std::nullopt);
    if (known.deliveries >= config_.evaluation_delivery_limit) {
        known.place = Place::given_up;
        failed_.push_back(known.evaluation);
        return;
    }
    // The job's place is kept meanwhile: a run that failed must not be overtaken by a newer one.
    known.place = Place::waiting;
    const Duration delay = known.deliveries <= 1
                               ? config_.evaluation_nack_delay_first
                               : config_.evaluation_nack_delay_next * (known.deliveries - 1);
    set_timer(known, now + delay);
}

void Broker::put_back(const Uuid& id) {
    const auto found = known_.find(id);
    if (found == known_.end() || found->second.place != Place::out) return;
    set_timer(found->second, std::nullopt);
    ENSURE(found->second.deliveries > 0);
    found->second.deliveries -= 1;
    make_ready(found->second);
}

void Broker::remove(const Uuid& id) {
    const auto found = known_.find(id);
    if (found == known_.end()) return;
    Known& known = found->second;
    const EvaluationPtr evaluation = known.evaluation;
    set_timer(known, std::nullopt);
    ready_.erase(ready_order(*evaluation));
    const auto same = [&](const EvaluationPtr& other) { return other == evaluation; };
    std::erase_if(failed_, same);
    std::erase_if(cancelable_, same);
    const JobKey job = job_of(*evaluation);
    if (const auto queue = pending_.find(job); queue != pending_.end()) {
        SOMETIMES("control.queued_evaluation_removed");
        queue->second.erase(pending_order(*evaluation));
        if (queue->second.empty()) pending_.erase(queue);
    }
    known_.erase(found);
    if (const auto holder = job_holder_.find(job);
        holder != job_holder_.end() && holder->second == id) {
        free_job(job);
    }
}

// Of those that waited, one run is enough: it sees everything that the others would have seen.
// One follow-up stays queued too: the plan that just ended relies on it, and may cancel the first.
// It may also cancel a blocked one, so that never stands for the others.
void Broker::free_job(const JobKey& job) {
    job_holder_.erase(job);
    const auto queue = pending_.find(job);
    if (queue == pending_.end()) return;
    const std::set<PendingOrder> waiting = std::move(queue->second);
    pending_.erase(queue);
    bool follow_up_kept = false;
    bool is_run_certain = false;
    for (const PendingOrder& order : waiting) {
        Known& known = known_.at(std::get<Uuid>(order));
        ENSURE(known.place == Place::pending);
        const bool is_follow_up = known.evaluation->wait_until() != 0;
        if (!is_run_certain || (is_follow_up && !follow_up_kept)) {
            if (is_follow_up && order != *waiting.begin())
                SOMETIMES("control.follow_up_stays_queued");
            is_run_certain = is_run_certain || known.evaluation->status() != "blocked";
            follow_up_kept = follow_up_kept || is_follow_up;
            SOMETIMES("control.next_evaluation_of_job");
            admit(known);
        } else {
            known.place = Place::given_up;
            cancelable_.push_back(known.evaluation);
        }
    }
}

void Broker::pass_time(Instant now) {
    find_starved(now);
    while (!timers_.empty() && timers_.begin()->first <= now) {
        const Uuid id = timers_.begin()->second;
        Known& known = known_.at(id);
        if (known.place == Place::out) {
            nack(id, now);
        } else {
            set_timer(known, std::nullopt);
            admit(known);
        }
    }
}

std::optional<Instant> Broker::next_deadline() const {
    if (timers_.empty()) return std::nullopt;
    return timers_.begin()->first;
}

std::vector<EvaluationPtr> Broker::take_cancelable() { return std::exchange(cancelable_, {}); }
std::vector<EvaluationPtr> Broker::take_failed() { return std::exchange(failed_, {}); }

std::optional<Broker::Out> Broker::out(const Uuid& id) const {
    const auto found = known_.find(id);
    if (found == known_.end() || found->second.place != Place::out) return std::nullopt;
    return Out{found->second.evaluation, found->second.due, found->second.dequeued};
}

std::map<std::string, std::size_t> Broker::counts() const {
    std::map<std::string, std::size_t> counts{{"total_ready", 0},
                                              {"total_unacked", 0},
                                              {"total_pending", 0},
                                              {"total_waiting", 0},
                                              {"total_cancelable", cancelable_.size()}};
    for (const std::string type : {"service", "batch", "system", "sysbatch"}) {
        counts[type + ".ready"] = counts[type + ".unacked"] = 0;
    }
    for (const auto& [id, known] : known_) {
        if (known.place == Place::waiting) ++counts["total_waiting"];
        if (known.place == Place::pending) ++counts["total_pending"];
        if (known.place != Place::ready && known.place != Place::out) continue;
        const std::string place = known.place == Place::ready ? "ready" : "unacked";
        ++counts["total_" + place];
        ++counts[known.evaluation->type() + "." + place];
    }
    return counts;
}

}  // namespace drover::control
