// Sets the clocks of servers and nodes wrong, and ends their faults of time when the chaos ends.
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
    void heal(World& world);

    // Returns false if the machine's agent does not run.
    static bool pause(World& world, Endpoint machine, Duration time);
    // Runs `undo` after the delay, if there is one, unless heal() has come first.
    static void undo_later(World& world, std::optional<Duration> delay, Action undo);

private:
    bool is_healed_{};
};

}  // namespace drover::sim
