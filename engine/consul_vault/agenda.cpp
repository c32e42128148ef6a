#include "engine/consul_vault/agenda.hpp"

#include <algorithm>

#include "engine/base/backoff.hpp"
#include "engine/consul_vault/parts.hpp"

namespace drover::consul_vault {

EffectId Agenda::add_effect(Continuation then) {
    return effects_.emplace(new_id(), std::move(then)).first->first;
}

EffectId Agenda::add_timer(Instant due, Then then) {
    const EffectId id = new_id();
    timers_.emplace(std::pair{due, id}, std::move(then));
    due_.emplace(id, due);
    return id;
}

bool Agenda::cancel(EffectId id) {
    if (const auto due = due_.extract(id)) timers_.erase({due.mapped(), id});
    return effects_.erase(id) != 0;
}

void Agenda::run_timers(Turn& turn) {
    while (!timers_.empty() && timers_.begin()->first.first <= turn.now) {
        const auto timer = timers_.extract(timers_.begin());
        due_.erase(timer.key().second);
        timer.mapped()(turn);
    }
}

std::optional<Instant> Agenda::next_deadline() const {
    if (timers_.empty()) return std::nullopt;
    return timers_.begin()->first.first;
}

EffectId Turn::after(Duration pause, Then then) {
    return agenda.add_timer(now + pause, std::move(then));
}

EffectId Turn::send(Cluster cluster, Call call, OnAnswer then, Duration timeout) {
    const EffectId id = agenda.add_effect(std::move(then));
    effects.emplace_back(Send{id, std::move(cluster), std::move(call), timeout});
    return id;
}

void Turn::sign(Json workload, OnSigned then) {
    effects.emplace_back(SignIdentity{agenda.add_effect(std::move(then)), std::move(workload)});
}

void Turn::cancel(EffectId& id) {
    if (agenda.cancel(id)) effects.emplace_back(Cancel{id});
    id = 0;
}

void Turn::save(RecordKind kind, const std::string& key, const Json& record) {
    parts.records.save(*this, kind, key, record);
}

void Turn::remove(RecordKind kind, const std::string& key) {
    parts.records.remove(*this, kind, key);
}

void Turn::warn(std::string text) {
    effects.emplace_back(Report{Severity::warning, std::move(text)});
}

Duration pause_after(unsigned failures, Duration most) {
    return backoff_delay(std::chrono::milliseconds{125}, most, failures + 1);
}

}  // namespace drover::consul_vault
