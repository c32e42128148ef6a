#include "sim/world/kernel/fault_sites.hpp"

#include "engine/base/fault_site.hpp"
#include "engine/base/sometimes.hpp"

namespace drover::sim {
namespace {

SiteSet bit_of(FaultSite site) { return SiteSet{1} << static_cast<unsigned>(site); }

// The probes show `sim coverage` and a scenario's `sometimes` that a site has fired.
void count_firing(FaultSite site) {
    switch (site) {
        case FaultSite::plan_overtaken:
            return SOMETIMES("site.plan-overtaken");
        case FaultSite::plan_rejected:
            return SOMETIMES("site.plan-rejected");
        case FaultSite::proposal_refused:
            return SOMETIMES("site.proposal-refused");
        case FaultSite::read_refused:
            return SOMETIMES("site.read-refused");
        case FaultSite::snapshot_part_dropped:
            return SOMETIMES("site.snapshot-part-dropped");
        case FaultSite::start_deferred:
            return SOMETIMES("site.start-deferred");
        case FaultSite::append_cut:
            return SOMETIMES("site.append-cut");
        case FaultSite::apply_cut:
            return SOMETIMES("site.apply-cut");
        case FaultSite::report_cut:
            return SOMETIMES("site.report-cut");
        case FaultSite::closing_cut:
            return SOMETIMES("site.closing-cut");
        case FaultSite::drain_cut:
            return SOMETIMES("site.drain-cut");
        case FaultSite::collection_cut:
            return SOMETIMES("site.collection-cut");
        case FaultSite::scheduler_forgets:
            return SOMETIMES("site.scheduler-forgets");
        case FaultSite::plan_foreseen:
            return SOMETIMES("site.plan-foreseen");
        case FaultSite::acl_forgets:
            return SOMETIMES("site.acl-forgets");
    }
}

}  // namespace

SiteSet& ArmedSites::of_thread() {
    thread_local SiteSet sites = 0;
    return sites;
}

bool ArmedSites::contain(FaultSite site) { return (of_thread() & bit_of(site)) != 0; }

void FaultSites::switch_on(FaultSite site, Chance chance, Instant now, Duration lasting) {
    std::erase_if(switches_, [&](const Switch& one) { return one.until <= now; });
    switches_.push_back({site, chance, now + lasting});
}

SiteSet FaultSites::draw(Instant now, const Prng& root) const {
    SiteSet armed = 0;
    for (const Switch& one : switches_) {
        if (now >= one.until) continue;
        Prng prng = root.stream("site", static_cast<std::uint64_t>(one.site))
                        .stream("at", static_cast<std::uint64_t>(now.time_since_epoch().count()));
        if (one.chance.happens(prng)) armed |= bit_of(one.site);
    }
    return armed;
}

}  // namespace drover::sim

#pragma GCC diagnostic ignored "-Wattributes"  // Windows has no visibility
bool drover::fault_site_fires(FaultSite site) noexcept {
    if (!sim::ArmedSites::contain(site)) return false;
    sim::count_firing(site);
    return true;
}
