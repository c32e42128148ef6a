// The faults that hit servers and nodes alike: wrong clocks, pauses, slow hardware and planned
// crashes.
#pragma once

#include <optional>

#include "sim/world/kernel/event_queue.hpp"
#include "sim/world/network/network.hpp"
#include "sim/world/observer.hpp"

namespace drover::sim {

class MachineFaults final : public Part {
public:
    // Gives each machine the clock that `world.clock` asks for.
    void start(World& world) override;
    // Returns whether the step has had an effect, or nothing if its verb is not one of these
    // faults.
    [[nodiscard]] static std::optional<bool> perform(World& world, const Step& step,
                                                     Endpoint machine);
    void heal(World& world);

private:
    static void jump(World& world, Endpoint machine, Duration by);
    static void strobe(World& world, Endpoint machine, const Step& step, Instant end);
    // Runs `undo` after the step's `for`, unless heal() has come first.
    static void undo_later(World& world, std::optional<Duration> delay, Action undo);

    bool is_healed_{};
};

}  // namespace drover::sim
