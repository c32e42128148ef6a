// Simulates the data that tasks keep on their node's disk: a count of how often the task and its
// predecessors have started. Migrating data from another node takes time, and fails if that node's
// agent dies during the transfer.
#pragma once

#include <cstdint>
#include <map>

#include "engine/client/boundary.hpp"

namespace drover::sim {

class World;

class NodeData {
public:
    explicit NodeData(std::uint32_t node) : node_{node} {}

    void fetch(World& world, const client::FetchData& effect);
    void abandon(const Uuid& allocation) { fetching_.erase(allocation); }
    // Gives a new allocation the data of its predecessor, from this disk or from a fetch.
    void take_over(World& world, const client::PrepareGround& effect);
    // Counts a start of a task that keeps data.
    void keep(World& world, const schema::Allocation& allocation, const Uuid& id);
    void forget(const Uuid& allocation);
    // The agent's process has ended. The data stays.
    void stop() { fetching_.clear(); }

private:
    struct Fetch {
        client::FetchData effect;
        std::uint32_t from{};
        std::uint64_t agent{};  // the incarnation of the sender
        std::uint64_t number{};
        Instant end;
        std::uint64_t bytes{};
    };

    void poll_later(World& world, Fetch fetch);
    void poll(World& world, Fetch fetch);

    std::uint32_t node_;
    // The maps are keyed by allocation.
    std::map<Uuid, std::uint64_t> kept_;
    std::map<Uuid, std::uint64_t> arrived_;   // fetched, but not yet taken over
    std::map<Uuid, std::uint64_t> fetching_;  // the number of the current fetch
    std::uint64_t next_fetch_{};
};

}  // namespace drover::sim
