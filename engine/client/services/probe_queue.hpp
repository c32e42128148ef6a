// Decides which health probes may start. Each target has its own lane, and the lanes are served
// round-robin.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>

#include "engine/base/time.hpp"

namespace drover::client {

class ProbeQueue {
public:
    using Id = std::uint64_t;
    struct Limits {  // limits on the probes in flight
        std::size_t all;
        std::size_t per_lane;
    };

    explicit ProbeQueue(Limits limits) : limits_{limits} {}

    // Queues the probe. If the lane's oldest probe has waited so long that its check has given up
    // on it, that probe is removed and returned. The queue thus holds about one probe per check.
    [[nodiscard]] std::optional<Id> add(Instant now, const std::string& name, Id probe);
    // Returns the next probe that may start. The probe counts against the limits until release().
    [[nodiscard]] std::optional<Id> take();
    void release(const std::string& name);

private:
    struct Waiting {
        Id probe;
        Instant since;
    };
    struct Lane {
        std::deque<Waiting> waiting;
        std::size_t in_flight{};
        bool has_turn{};  // the lane is in `turns_`
    };
    void line_up(const std::string& name, Lane& lane);

    Limits limits_;
    std::map<std::string, Lane> lanes_;
    std::deque<std::string> turns_;
    std::size_t in_flight_{};
};

}  // namespace drover::client
