// The verb that switches on the engine's fault sites. See engine/base/fault_site.hpp.
#include "engine/base/fault_site.hpp"
#include "sim/script/faults/invocation.hpp"

namespace drover::sim {
namespace {

constexpr std::array site_words{
    Word<FaultSite>{"plan-overtaken", FaultSite::plan_overtaken},
    Word<FaultSite>{"plan-rejected", FaultSite::plan_rejected},
    Word<FaultSite>{"proposal-refused", FaultSite::proposal_refused},
    Word<FaultSite>{"read-refused", FaultSite::read_refused},
    Word<FaultSite>{"snapshot-part-dropped", FaultSite::snapshot_part_dropped},
    Word<FaultSite>{"start-deferred", FaultSite::start_deferred},
    Word<FaultSite>{"append-cut", FaultSite::append_cut},
    Word<FaultSite>{"apply-cut", FaultSite::apply_cut},
    Word<FaultSite>{"report-cut", FaultSite::report_cut},
    Word<FaultSite>{"closing-cut", FaultSite::closing_cut},
    Word<FaultSite>{"drain-cut", FaultSite::drain_cut},
    Word<FaultSite>{"collection-cut", FaultSite::collection_cut},
    Word<FaultSite>{"scheduler-forgets", FaultSite::scheduler_forgets},
    Word<FaultSite>{"plan-foreseen", FaultSite::plan_foreseen},
    Word<FaultSite>{"acl-forgets", FaultSite::acl_forgets},
};

std::optional<FaultSite> read_site(const StepInput& in) {
    return in.section.has(in.key) ? std::optional{read_word<site_words>(in)} : std::nullopt;
}

Chance read_site_chance(const StepInput& in) {
    const Chance chance = read_scalar<parse_chance>(in).value_or(Chance{500'000});
    if (chance.ppm == 0) in.refuse("the site would never fire; write a chance such as 50%");
    return chance;
}

constexpr StepKey<read_site> site_key{"site", ", such as plan-rejected"};
constexpr StepKey<read_site_chance> site_chance_key{"p"};

void force_site(Invocation& call) {
    call.world.fault_sites.switch_on(call.step[site_key].value(), call.step[site_chance_key],
                                     call.world.now(), call.lasting());
}

constexpr Verb site_rows[]{
    {.form = {"force", Actors::nobody, {required(site_key), site_chance_key, "for"}},
     .summary = "A [fault site](#fault-sites) fires in the engines of all machines, for 5s by "
                "default",
     .impact = Impact::slowdown,
     .action = force_site,
     .draws = {{12, "",
                "force, site: <plan-overtaken|plan-rejected|plan-rejected|proposal-refused|"
                "proposal-refused|report-cut|closing-cut|start-deferred|scheduler-forgets|"
                "plan-foreseen|apply-cut>, p: <20..80>%, for: <@time> + <@upset>"},
               {3, "peers",
                "force, site: <append-cut|apply-cut|read-refused|snapshot-part-dropped>, p: "
                "<20..80>%, for: <@time> + crash, target: <@server>, restart: <@short>"},
               {2, "level 2",
                "force, site: drain-cut, p: 100%, for: 30s + drain, target: <@holder>, deadline: "
                "<0..20>s, for: <@time>"},
               {2, "!cas-register",
                "force, site: collection-cut, p: <50..100>%, for: 10s + collect-garbage"},
               {1, "acl", "force, site: acl-forgets, for: <@time>"}}},
};

}  // namespace

std::span<const Verb> site_verbs() { return site_rows; }

}  // namespace drover::sim
