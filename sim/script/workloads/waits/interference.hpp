// Remembers what may keep a correct remedy from working: faults, and other people's requests.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "engine/schema/request.pb.h"
#include "sim/scenario/step.hpp"

namespace drover::sim {

class World;

class Interference {
public:
    void note_step(const World& world, const Step& step, std::optional<std::uint32_t> machine);
    void note_swarm_fault(const World& world);
    // `sender` is the number of the remedy that sends it, or 0.
    void note_request(const World& world, std::uint64_t id, const schema::Request& request,
                      std::uint64_t sender);
    void note_answer(const World& world, std::uint64_t id);

    // Whether there is no leader, or a fault slows it down.
    [[nodiscard]] bool hinders_leader(const World& world) const;
    // The world must have a leader.
    [[nodiscard]] bool hinders_node(const World& world, const Uuid& node) const;
    // Whether anyone but that remedy may have changed the job or the cluster since then.
    [[nodiscard]] bool has_crossed(std::uint64_t remedy, const std::string& job,
                                   Instant since) const;

private:
    struct Change {
        std::string job;  // empty if it may concern any job
        std::uint64_t sender{};
        Instant ended_at{Instant::max()};
    };
    [[nodiscard]] bool is_slowed(const World& world, std::uint32_t machine) const;

    std::map<std::optional<std::uint32_t>, Instant> slowed_until_;  // no machine stands for all
    std::map<std::uint64_t, Change> changes_;                       // by request
    std::optional<Instant> tasks_paused_at_;
};

}  // namespace drover::sim
