// Clients that read the event stream and send each request to a random server. All clients must
// receive the same events for an index, in ascending order. A client must never miss an event
// without getting an error.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "engine/base/prng.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/world/network/requests.hpp"
#include "sim/world/observer.hpp"

namespace drover::sim {

class World;

class EventSubscribers final : public Part {
public:
    EventSubscribers(const Scenario& scenario, const Prng& root);

    void start(World& world) override;

private:
    struct Subscriber {
        bool all_topics{};  // if false, the client subscribes only to the topic Allocation
        Duration interval{};
        Prng prng;
        std::uint64_t after{};
        bool continues{};
    };
    void schedule_query(World& world, std::size_t number);
    void send_query(World& world, std::size_t number);
    void on_response(World& world, std::size_t number, const Answer& answer);
    void compare(World& world, const Subscriber& one, const schema::Response& response);

    std::vector<Subscriber> subscribers_;
    // A hash of the events received, keyed by `all_topics` and index.
    std::map<std::pair<bool, std::uint64_t>, std::uint64_t> contents_;
};

}  // namespace drover::sim
