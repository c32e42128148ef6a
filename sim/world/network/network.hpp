// The network between processes: one stream of randomness per directed link, delays, loss,
// duplication, reordering and partitions (one-way too). It decides when a message arrives, and
// whether; it never looks inside.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "engine/base/prng.hpp"
#include "sim/scenario/scenario.hpp"

namespace drover::sim {

// Servers count from 0; node agents follow them.
using Endpoint = std::uint32_t;

// How long a message takes: once, not at all when it is lost or cut off, twice when it is
// duplicated.
class Arrivals {
public:
    Arrivals() = default;
    explicit Arrivals(Duration only) : delays_{only}, size_{1} {}

    void add(Duration delay) { delays_.at(size_++) = delay; }
    void drop_repetition() { size_ = std::min<std::size_t>(size_, 1); }
    [[nodiscard]] bool empty() const { return size_ == 0; }
    [[nodiscard]] std::size_t size() const { return size_; }
    [[nodiscard]] Duration front() const { return delays_.front(); }
    [[nodiscard]] Duration back() const { return delays_[size_ - 1]; }
    [[nodiscard]] const Duration* begin() const { return delays_.data(); }
    [[nodiscard]] const Duration* end() const { return delays_.data() + size_; }
    friend bool operator==(const Arrivals&, const Arrivals&) = default;

private:
    std::array<Duration, 2> delays_{};
    std::size_t size_{0};
};

class Network {
public:
    Network(const Prng& root, LinkOptions servers, LinkOptions clients, std::uint32_t server_count);

    // All that are far, in place of those before.
    void set_far(const std::vector<FarLink>& far);

    Arrivals send(Endpoint from, Endpoint to);
    [[nodiscard]] bool cut(Endpoint from, Endpoint to) const;
    [[nodiscard]] bool cut_either_way(Endpoint one, Endpoint other) const {
        return cut(one, other) || cut(other, one);
    }

    using CutId = std::uint64_t;
    CutId add_cut(std::set<Endpoint> from, std::set<Endpoint> to, bool one_way);
    void remove_cut(CutId id);

    // A fault on top of the scenario's links. Each one acts on a message by itself, so they add up.
    struct Disturbance {
        Chance loss{}, duplicate{}, reorder{};
        Duration delay{};  // a message takes up to so much longer
        bool of_swarm{};
    };
    using DisturbanceId = std::uint64_t;
    DisturbanceId add_disturbance(const Disturbance& disturbance);
    void remove_disturbance(DisturbanceId id) { disturbances_.erase(id); }
    // Messages between this server and the other servers take so much longer.
    void set_distant(Endpoint server, Duration delay);

    // Ends all cuts, and the disturbances of the timeline.
    void heal_steps();
    // Ends every fault.
    void heal();

    struct Counts {
        std::uint64_t sent{}, lost{}, duplicated{}, reordered{}, cut{}, slowed{};
    };
    [[nodiscard]] const Counts& counts() const { return counts_; }

private:
    struct Cut {
        std::set<Endpoint> from, to;
        bool one_way;
    };
    [[nodiscard]] const LinkOptions& options(Endpoint from, Endpoint to) const;
    [[nodiscard]] Prng new_stream(Endpoint from, Endpoint to) const;
    Prng& stream(Endpoint from, Endpoint to);
    Duration draw_delay(const LinkOptions& link, Prng& prng);
    bool disturbed_by(Chance Disturbance::*fault, Prng& prng) const;

    Prng root_;
    LinkOptions servers_, clients_;
    std::uint32_t server_count_;
    std::map<std::pair<Endpoint, Endpoint>, LinkOptions> far_;
    std::map<DisturbanceId, Disturbance> disturbances_;
    DisturbanceId next_disturbance_{1};
    Endpoint distant_server_{};
    Duration distance_{};
    std::vector<Prng> server_streams_;                       // of links between servers, row by row
    std::map<std::pair<Endpoint, Endpoint>, Prng> streams_;  // of the others, from their first use
    std::map<CutId, Cut> cuts_;
    CutId next_cut_{1};
    Counts counts_;
};

}  // namespace drover::sim
