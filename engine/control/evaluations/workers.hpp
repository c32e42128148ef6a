// Who else plans for a leader: the scheduling workers of its followers, and those that its own
// machine has to spare. Each has a lane, and with it a part of the nodes to itself; lane 0 is the
// leader's own. There are as many lanes as leave each of them enough nodes, so a small cluster has
// one.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "engine/control/config.hpp"
#include "engine/scheduler/feasible/node_part.hpp"

namespace drover::control {

struct Worker {
    std::uint32_t number{};  // at its server, from 0
    std::uint64_t server{};  // raft id
    friend auto operator<=>(const Worker&, const Worker&) = default;
};

class Workers {
public:
    explicit Workers(const Config& config) : config_{config} {}

    // From now on these and no others.
    void offer(std::set<Worker> workers);

    struct Idle {
        Worker worker;
        scheduler::NodePart nodes;
    };
    [[nodiscard]] std::optional<Idle> idle(std::size_t nodes, Instant now) const;
    // Where the leader's own lane keeps out of the others' way: all nodes while nobody is busy.
    [[nodiscard]] scheduler::NodePart left_to_leader(std::size_t nodes) const;

    void begin(const Worker& worker) { busy_.insert(worker); }
    void end(const Worker& worker) { busy_.erase(worker); }
    // It did not answer in time: it is left alone for a while.
    void give_up(const Worker& worker, Instant now);
    [[nodiscard]] const std::set<Worker>& busy() const { return busy_; }

private:
    [[nodiscard]] std::uint32_t lanes(std::size_t nodes) const;

    Config config_;
    std::vector<Worker> offered_;  // ascending: the first ones of all servers before any second
    std::set<Worker> busy_;
    std::map<Worker, Instant> resting_until_;
};

}  // namespace drover::control
