// Which nodes an operator wants empty: asked of whoever runs until a server says that it is noted.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "engine/base/prng.hpp"
#include "engine/base/time.hpp"
#include "sim/world/network/requests.hpp"
#include "sim/world/observer.hpp"

namespace drover::sim {

class World;

struct DrainWish {
    bool drains{};
    Duration deadline{};  // as in the API: 0 is none, below 0 at once
    bool ignore_system{};
    bool is_optional{};  // the operator gives it up at a feature level without drains
};

class Drains final : public Part {
public:
    explicit Drains(const Prng& root) : prng_{root.stream("drains")} {}

    // The newest wish counts.
    void wish(World& world, std::uint32_t node, const DrainWish& wish);

    // Describes a request that no server has acknowledged yet, or returns an empty string.
    [[nodiscard]] std::string unfinished() const;

private:
    struct Asked {
        DrainWish wish;
        std::uint64_t number{};
        int refusals{};
        std::string error{};  // of the latest response
    };
    void ask(World& world, std::uint32_t node, std::uint64_t number);
    void answered(World& world, std::uint32_t node, std::uint64_t number, const Answer& answer);

    Prng prng_;
    std::uint64_t wishes_ = 0;
    std::map<std::uint32_t, Asked> asked_;  // not acknowledged
    // An earlier request for a node may be applied after the latest one, which is then repeated.
    struct Applied {
        DrainWish latest;
        std::uint64_t latest_index{}, earlier_index{};
    };
    std::map<std::uint32_t, Applied> applied_;
};

}  // namespace drover::sim
