#include "sim/script/verbs/verbs.hpp"

#include "sim/scenario/verb.hpp"

namespace drover::sim {

// The other files of this folder define these. No header declares them, so that a new file of verbs
// changes only this one.
using VerbGroup = std::span<const Verb>();
VerbGroup process_verbs, host_verbs, link_verbs, upgrade_verbs, scheduling_verbs, job_verbs,
    cluster_verbs, recovery_verbs, disk_error_verbs, secret_verbs, clock_verbs, exit_verbs,
    disk_damage_verbs, message_verbs, site_verbs;

VerbTable all_verbs() {
    static const std::vector<const Verb*> table = [] {
        std::vector<const Verb*> verbs;
        // `do: help` lists the verbs in this order.
        for (VerbGroup* const group :
             {process_verbs, host_verbs, link_verbs, upgrade_verbs, scheduling_verbs, job_verbs,
              cluster_verbs, recovery_verbs, disk_error_verbs, secret_verbs, clock_verbs,
              exit_verbs, disk_damage_verbs, message_verbs, site_verbs}) {
            for (const Verb& verb : group()) verbs.push_back(&verb);
        }
        return verbs;
    }();
    return table;
}

}  // namespace drover::sim
