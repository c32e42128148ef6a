// Decides which of the engine's fault sites fire during an event. See engine/base/fault_site.hpp.
#pragma once

#include <cstdint>
#include <utility>
#include <vector>

#include "engine/base/prng.hpp"
#include "engine/base/time.hpp"
#include "sim/scenario/dice.hpp"

namespace drover {
enum class FaultSite : std::uint8_t;
}

namespace drover::sim {

using SiteSet = std::uint64_t;  // one bit for each FaultSite

// A site does not know its world, so it asks the thread that runs it.
class ArmedSites {
public:
    explicit ArmedSites(SiteSet sites) : outer_{std::exchange(of_thread(), sites)} {}
    ~ArmedSites() { of_thread() = outer_; }
    ArmedSites(const ArmedSites&) = delete;
    ArmedSites& operator=(const ArmedSites&) = delete;

    [[nodiscard]] static SiteSet& of_thread();
    [[nodiscard]] static bool contain(FaultSite site);

private:
    SiteSet outer_;
};

class FaultSites {
public:
    void switch_on(FaultSite site, Chance chance, Instant now, Duration lasting);
    void heal() { switches_.clear(); }

    // The result depends on the time and not on earlier calls, so that an observer's own events do
    // not change a run.
    [[nodiscard]] SiteSet armed_at(Instant now, const Prng& root) const {
        return switches_.empty() ? 0 : draw(now, root);
    }

private:
    struct Switch {
        FaultSite site{};
        Chance chance;
        Instant until{};
    };
    [[nodiscard]] SiteSet draw(Instant now, const Prng& root) const;

    std::vector<Switch> switches_;
};

}  // namespace drover::sim
