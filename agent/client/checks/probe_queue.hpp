// Probes that wait for their turn. Each target has a lane, and the lanes take turns.
#pragma once

#include <cstddef>
#include <deque>
#include <optional>
#include <string>
#include <unordered_map>

#include "agent/client/checks/prober.hpp"
#include "io/net/socket_loop.hpp"

namespace drover::agent {

class ProbeQueue {
public:
    struct Limits {  // of the probes in flight
        std::size_t all;
        std::size_t per_lane;
    };
    struct Waiting {
        std::string lane;
        client::CheckTargetPtr target;
        Prober::OnResult on_result;
        SocketLoop::Clock::time_point since;
    };

    explicit ProbeQueue(Limits limits) : limits_{limits} {}

    // Returns the oldest probe of the lane where that has waited so long that its check has given
    // it up. So the queue holds about one probe for each check.
    [[nodiscard]] std::optional<Waiting> add(Waiting probe);
    // The next one that may start. It holds a place until release().
    [[nodiscard]] std::optional<Waiting> take();
    void release(const std::string& lane);

private:
    struct Lane {
        std::deque<Waiting> waiting;
        std::size_t in_flight{};
        bool has_turn{};  // it is in `turns_`
    };
    void line_up(Lane& lane);

    const Limits limits_;
    std::unordered_map<std::string, Lane> lanes_;
    std::deque<Lane*> turns_;
    std::size_t in_flight_{};
};

}  // namespace drover::agent
