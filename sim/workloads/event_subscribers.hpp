// Clients that follow the event stream, asking another server for each part. All are told the same
// of an index, in rising order, and none misses an event without being refused.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "engine/base/prng.hpp"
#include "sim/cluster/observer.hpp"
#include "sim/cluster/requests.hpp"
#include "sim/scenario/scenario.hpp"

namespace drover::sim {

class World;

class Subscribers final : public Part {
public:
    Subscribers(const Scenario& scenario, const Prng& root);

    void start(World& world) override;

private:
    struct Subscriber {
        bool wants_all{};  // else only the topic Allocation
        Duration interval{};
        Prng prng;
        std::uint64_t after{};
        bool continues{};
    };
    void ask_later(World& world, std::size_t number);
    void ask(World& world, std::size_t number);
    void told(World& world, std::size_t number, const Answer& answer);
    void compare(World& world, const Subscriber& one, const schema::Response& response);

    std::vector<Subscriber> subscribers_;
    std::map<std::pair<bool, std::uint64_t>, std::uint64_t> contents_;  // by wants_all and index
};

}  // namespace drover::sim
