// The timers and open effects of the engine, each with the function that continues the work. These
// functions capture values only and reach the state through their Turn, so that a copy of the
// engine is independent of the original.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>

#include "engine/base/invariant.hpp"
#include "engine/consul_vault/boundary.hpp"

namespace drover::consul_vault {

struct Parts;
struct Turn;

using Then = std::function<void(Turn&)>;
template <class Value>
using ThenWith = std::function<void(Turn&, const Value&)>;
using OnAnswer = ThenWith<Answer>;
using OnSigned = ThenWith<Result<std::string>>;
using OnWritten = ThenWith<Result<void>>;

class Agenda {
public:
    using Continuation = std::variant<Then, OnAnswer, OnSigned, OnWritten>;

    // No id is returned twice.
    [[nodiscard]] EffectId new_id() { return ++last_id_; }
    EffectId add_effect(Continuation then);
    EffectId add_timer(Instant due, Then then);
    // Returns true if the id belonged to an open effect, which the host may stop.
    bool cancel(EffectId id);

    // Continues the work that waits for this effect, if any does.
    template <class Function, class... Values>
    void complete(Turn& turn, EffectId id, const Values&... values) {
        auto open = effects_.extract(id);
        if (open.empty()) return;
        if (const auto* const then = std::get_if<Function>(&open.mapped()))
            (*then)(turn, values...);
    }
    void run_timers(Turn& turn);
    [[nodiscard]] std::optional<Instant> next_deadline() const;

    [[nodiscard]] bool is_open(EffectId id) const {
        return effects_.contains(id) || due_.contains(id);
    }
    [[nodiscard]] BrokenInvariant broken_invariant() const;

private:
    EffectId last_id_{};
    std::map<EffectId, Continuation> effects_;
    std::map<std::pair<Instant, EffectId>, Then> timers_;
    std::map<EffectId, Instant> due_;
};

// One step of the engine. No function here runs a continuation before it returns.
struct Turn {
    Instant now;
    WallTime wall;
    const Settings& settings;
    Agenda& agenda;
    Parts& parts;
    Effects& effects;

    EffectId after(Duration pause, Then then);
    EffectId send(Cluster cluster, Call call, OnAnswer then, Duration timeout = Duration::max());
    void sign(Json workload, OnSigned then);
    // Cancels a timer or an effect, and sets `id` to 0.
    void cancel(EffectId& id);
    void save(RecordKind kind, const std::string& key, const Json& record);
    void remove(RecordKind kind, const std::string& key);
    void warn(std::string text);
};

// Returns the backoff delay, which starts at 250 ms and doubles with each failure, up to `most`.
[[nodiscard]] Duration pause_after(unsigned failures, Duration most);

}  // namespace drover::consul_vault
