// Remembers what may keep a correct remedy from working: faults, and other people's requests.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "engine/schema/request.pb.h"
#include "sim/scenario/step.hpp"
#include "sim/world/observer.hpp"

namespace drover::sim {

class Interference final : public Observer {
public:
    void step_performed(World& world, const Step& step,
                        std::optional<std::uint32_t> machine) override;
    void swarm_struck(World& world, const std::string& step) override;
    void request_sent(World& world, std::uint64_t id, std::optional<std::uint32_t> from,
                      std::uint32_t server, const schema::Request& request) override;
    void request_closed(World& world, std::uint64_t id, const schema::Response* response) override;
    // The following requests belong to the remedy with this number, or with 0 to none.
    void set_sender(std::uint64_t remedy) { sender_ = remedy; }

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
    std::uint64_t sender_{};
};

}  // namespace drover::sim
