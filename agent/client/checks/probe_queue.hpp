// Queues probes until they may start. Each target has its own lane, and the lanes are served
// round-robin.
#pragma once

#include <cstddef>
#include <deque>
#include <optional>
#include <string>
#include <unordered_map>

#include "agent/client/checks/prober.hpp"
#include "io/runtime/strand.hpp"

namespace drover::agent {

class ProbeQueue {
public:
    struct Limits {  // limits on the probes in flight
        std::size_t all;
        std::size_t per_lane;
    };
    struct Waiting {
        std::string lane;
        client::CheckTargetPtr target;
        Prober::OnResult on_result;
        io::Strand::Clock::time_point since;
    };

    explicit ProbeQueue(Limits limits) : limits_{limits} {}

    // Queues the probe. If the lane's oldest probe has waited so long that the engine has given up
    // on it, that probe is removed and returned. The queue thus holds about one probe per check.
    [[nodiscard]] std::optional<Waiting> add(Waiting probe);
    // Returns the next probe that may start. The probe counts against the limits until release().
    [[nodiscard]] std::optional<Waiting> take();
    void release(const std::string& lane);

private:
    struct Lane {
        std::deque<Waiting> waiting;
        std::size_t in_flight{};
        bool has_turn{};  // the lane is in `turns_`
    };
    void line_up(Lane& lane);

    const Limits limits_;
    std::unordered_map<std::string, Lane> lanes_;
    std::deque<Lane*> turns_;
    std::size_t in_flight_{};
};

}  // namespace drover::agent
