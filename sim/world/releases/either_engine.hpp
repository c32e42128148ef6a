// Holds either the current release's engine or the engine of another release, behind one interface.
#pragma once

#include <optional>
#include <utility>
#include <variant>
#include <vector>

#include "engine/base/time.hpp"

namespace drover::sim {

template <class Today, class Released>
class EitherEngine {
public:
    EitherEngine(Today engine) : held_{std::move(engine)} {}
    EitherEngine(Released engine) : held_{std::move(engine)} {}

    template <class Input, class Effect>
    void step(Instant now, WallTime wall, std::vector<Input> inputs, std::vector<Effect>& effects) {
        std::visit([&](auto& one) { one.step(now, wall, std::move(inputs), effects); }, held_);
    }
    template <class Input, class Effect>
    void step_one(Instant now, WallTime wall, const Input& input, std::vector<Effect>& effects) {
        if (auto* const own = std::get_if<Today>(&held_))
            return own->step_one(now, wall, input, effects);
        step(now, wall, std::vector<Input>{input}, effects);
    }
    [[nodiscard]] std::optional<Instant> next_deadline() const {
        return std::visit([](const auto& one) { return one.next_deadline(); }, held_);
    }
    // Each accessor returns null if the other kind of engine is held.
    [[nodiscard]] const Today* today() const { return std::get_if<Today>(&held_); }
    [[nodiscard]] const Released* released() const { return std::get_if<Released>(&held_); }

private:
    std::variant<Today, Released> held_;
};

}  // namespace drover::sim
