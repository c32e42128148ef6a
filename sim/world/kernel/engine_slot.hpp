// One engine, and the step that it is at. A step may take time in the world: then another thread
// computes it meanwhile, and whoever looks at the engine sees it as it is after the step.
#pragma once

#include <memory>
#include <utility>
#include <vector>

#include "engine/base/time.hpp"
#include "sim/world/kernel/background.hpp"
#include "sim/world/kernel/fault_sites.hpp"

namespace drover::sim {

template <class Engine, class Input, class Effect>
class EngineSlot {
public:
    EngineSlot() = default;
    EngineSlot(EngineSlot&&) noexcept = default;
    EngineSlot& operator=(EngineSlot&&) noexcept = default;
    EngineSlot(const EngineSlot& other)
        : held_{other.held_ ? std::make_unique<Held>(other.settled()) : nullptr},
          in_step_{other.in_step_} {}
    EngineSlot& operator=(const EngineSlot& other) { return *this = EngineSlot{other}; }
    ~EngineSlot() { reset(); }

    void emplace(Engine engine) { held_ = std::make_unique<Held>(Held{std::move(engine), {}}); }
    // What the step that it is at would have led to is lost with it.
    void reset() {
        if (!held_) return;
        settled();
        held_.reset();
        in_step_ = false;
    }
    [[nodiscard]] bool has_value() const { return held_ != nullptr; }
    [[nodiscard]] const Engine& operator*() const { return settled().engine; }
    [[nodiscard]] const Engine* operator->() const { return &settled().engine; }

    // A step that takes no time.
    std::vector<Effect> step(Instant now, WallTime wall, std::vector<Input> inputs) {
        std::vector<Effect> effects;
        effects.reserve(usual_effects);
        held_->engine.step(now, wall, std::move(inputs), effects);
        return effects;
    }
    void step_one(Instant now, WallTime wall, const Input& input, std::vector<Effect>& effects) {
        held_->engine.step_one(now, wall, input, effects);
    }
    // One that does. Until end_step() the engine takes nothing in.
    void begin_step(Background& background, Instant now, WallTime wall, std::vector<Input> inputs) {
        in_step_ = true;
        work_ = background.begin([held = held_.get(), now, wall, inputs = std::move(inputs),
                                  sites = ArmedSites::of_thread()]() mutable {
            const ArmedSites armed{sites};
            held->engine.step(now, wall, std::move(inputs), held->effects);
        });
    }
    [[nodiscard]] bool in_step() const { return in_step_; }
    std::vector<Effect> end_step() {
        in_step_ = false;
        return std::exchange(settled().effects, {});
    }

private:
    static constexpr std::size_t usual_effects = 4;  // a leader's heartbeats to four followers

    struct Held {
        Engine engine;
        std::vector<Effect> effects;
    };
    Held& settled() const {
        if (work_) [[unlikely]]
            finish_work();
        return *held_;
    }
    [[gnu::noinline]] void finish_work() const { std::exchange(work_, nullptr)->finish(); }

    std::unique_ptr<Held> held_;
    mutable Background::WorkPtr work_;
    bool in_step_ = false;
};

}  // namespace drover::sim
