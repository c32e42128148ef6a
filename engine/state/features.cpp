// See features.hpp. A release that gates something adds its row in front of the rehearsal, gives
// the rehearsal the next number, and raises newest_level.
#include "engine/state/features.hpp"

#include <algorithm>
#include <array>
#include <vector>

#include "engine/schema/entry.pb.h"
#include "engine/schema/job.pb.h"
#include "engine/schema/objects/csi_rules.hpp"
#include "engine/schema/objects/declarations.hpp"
#include "engine/schema/objects/services.hpp"
#include "engine/schema/objects/surge.hpp"
#include "engine/schema/server.pb.h"
#include "engine/state/global_kinds.hpp"
#include "engine/state/sealed_secrets.hpp"

namespace drover::state {

namespace {

// feature_levels() adds the entry types, which entry.proto declares.
constexpr std::array<FeatureLevel, 7> levels{
    FeatureLevel{1, "0.1.0", "all that the first release has", {}},
    FeatureLevel{
        2,
        "0.2.0",
        "node drains, launches of periodic and dispatches of parameterised jobs, removal of unused "
        "jobs, tags of job versions and how many of these are kept, events of scaling, deployments "
        "of system jobs, node pools and namespaces, the scheduler's configuration with preemption, "
        "cores that tasks have to themselves, jobs that stop without their shutdown delay, plans "
        "in batches, and followers that plan for their leader",
        {}},
    FeatureLevel{3,
                 "0.3.0",
                 "servers that leave, or are removed because they are dead, and are taken in again "
                 "when they come back, snapshots of any size that are restored into a running "
                 "cluster, access control, variables, the keys of workload identities, the "
                 "catalogue of services, rolling restarts, purges of nodes, and the autopilot's "
                 "configuration",
                 {}},
    FeatureLevel{4,
                 "0.4.0",
                 "the secrets of auth methods are encrypted, a key file also wraps the root "
                 "keys that were made before it was set, evaluations keep their plan annotations, "
                 "a service without allocations is pending, snapshots with very deeply nested "
                 "jobs can be restored, the servers carry out rolling restarts of jobs, "
                 "nodes provide dynamic host volumes and CSI volumes, and "
                 "regions replicate from their authority and run multiregion jobs",
                 {}},
    FeatureLevel{5,
                 "0.5.0",
                 "quotas, node pool rules, max_surge, rebalancing, Connect, key services and the "
                 "hold of a cluster are available, "
                 "a CSI volume changes its writer only when the old one has ended or is fenced, "
                 "its secrets and mount flags are encrypted, plans store their ports compactly, "
                 "a restore waits for the nodes to confirm what they hold, and rolling restarts "
                 "share the disruption budget of their group",
                 {}},
    FeatureLevel{6,
                 "0.6.0",
                 "allow_overlap is available, the servers know the results of checks in Consul, "
                 "and rolling restarts wait for an instance that has stopped serving",
                 {}},
    FeatureLevel{rehearsal_level,
                 "after 0.6.0",
                 "the rehearsal entry, which tests stand behind this level",
                 {}}};

bool gives_cores(const schema::Plan& plan) {
    return std::ranges::any_of(plan.placements(), [](const auto& node) {
        return std::ranges::any_of(node.allocations(), [](const auto& allocation) {
            return std::ranges::any_of(
                allocation.allocated_resources().tasks(),
                [](const auto& task) { return !task.cpu().reserved_cores().empty(); });
        });
    });
}

bool has_parts_of_second_level(const schema::Entry& entry) {
    const schema::JobRegistration& registration = entry.register_job();
    const schema::Reaping& reaping = entry.reap();
    return !entry.apply_plan().plan().placement_batches().empty() ||
           gives_cores(entry.apply_plan().plan()) || registration.periodic_launch_ns() != 0 ||
           registration.job().dispatched() || registration.has_scaling() ||
           !reaping.jobs().empty() || reaping.everything() ||
           entry.register_node().create_node_pool() || entry.tracked_job_versions() != 0 ||
           entry.deregister_job().no_shutdown_delay() ||
           !entry.update_allocations().with_known_tasks().empty();
}

bool has_parts_of_third_level(const schema::Entry& entry) {
    return entry.restore_state().pieces() != 0 || entry.reap().restoration() ||
           !entry.change_node_pool().pool().node_identity_ttl().empty() ||
           std::ranges::any_of(entry.register_job().job().task_groups(),
                               schema::has_rolling_templates);
}

bool has_parts_of_fourth_level(const schema::Entry& entry) {
    return entry.change_root_key().has_rewrap() || entry.change_acl().reseal() ||
           entry.register_job().job().multiregion().has_rollout() ||
           !entry.change_deployment().status().expected_status().empty() ||
           !sealed_secrets_of(entry.change_acl().put_auth_method()).empty();
}

bool has_parts_of_fifth_level(const schema::Entry& entry) {
    const schema::Namespace& space = entry.change_namespace().namespace_();
    if (!space.quota().empty() || space.has_node_pool_configuration() ||
        schema::has_move_settings(entry.register_job().job()) ||
        !entry.apply_plan().plan().takeovers().empty())
        return true;
    const schema::CsiChange& csi = entry.change_csi();
    return entry.change_scheduler_configuration().configuration().has_held() || csi.has_reseal() ||
           schema::is_sealed(csi.start().request().volume()) ||
           std::ranges::any_of(entry.apply_plan().plan().placement_batches(),
                               &schema::PlacementBatch::ports_size);
}

bool has_parts_of_sixth_level(const schema::Entry& entry) {
    const schema::AllocationClientUpdate& reports = entry.update_allocations();
    return std::ranges::any_of(entry.register_job().job().task_groups(),
                               &schema::TaskGroup::has_allow_overlap) ||
           has_cluster_rules(entry.change_namespace().namespace_()) ||
           std::ranges::any_of(entry.change_region().rows().namespaces(), has_cluster_rules) ||
           entry.change_scheduler_configuration().configuration().has_allow_overlap() ||
           std::ranges::any_of(reports.allocations(), &schema::Allocation::has_check_results) ||
           std::ranges::any_of(reports.with_known_tasks(), &schema::Allocation::has_check_results);
}

// A batch of replicated objects needs the level of the newest table that it has rows for.
std::uint32_t level_of_global_rows(const schema::Entry& entry) {
    std::uint32_t level = oldest_level;
    if (!entry.has_change_region()) return level;
    for_each_global_kind([&]<class Kind>(Kind) {
        if (!global_rows_of<Kind>(entry.change_region().rows()).empty())
            level = std::max(level, Kind::since);
    });
    return level;
}

static_assert(levels.back().level == rehearsal_level && rehearsal_level == newest_level + 1);

std::vector<std::uint32_t> declared_types(const FeatureLevel& level) {
    if (level.level == oldest_level) return {};
    const std::string_view release = level.level == rehearsal_level ? "next" : level.release;
    std::vector<std::uint32_t> types;
    for (const auto* const field : schema::entry_fields()) {
        if (field->options().GetExtension(schema::entry_type).since() == release)
            types.push_back(static_cast<std::uint32_t>(field->number()));
    }
    return types;
}

struct LevelsWithTypes {
    LevelsWithTypes() {
        for (std::size_t i = 0; i < all.size(); ++i) {
            types[i] = declared_types(all[i]);
            all[i].entry_types = types[i];
        }
    }
    std::array<FeatureLevel, levels.size()> all = levels;
    std::array<std::vector<std::uint32_t>, levels.size()> types;
};

}  // namespace

bool has_cluster_rules(const schema::Namespace& space) {
    return space.has_vault_configuration() || space.has_consul_configuration();
}

std::span<const FeatureLevel> feature_levels() {
    static const LevelsWithTypes complete;
    return complete.all;
}

Result<std::uint32_t> supported_level(std::uint32_t configured) {
    if (configured == 0) return newest_level;
    if (configured >= oldest_level && configured <= rehearsal_level) return configured;
    return fail(Errc::invalid_argument,
                "supported_feature_level " + std::to_string(configured) +
                    " is not one that this release can work at; write " +
                    std::to_string(oldest_level) + " to " + std::to_string(rehearsal_level) +
                    ", or leave it out for " + std::to_string(newest_level));
}

const FeatureLevel* find_feature_level(std::uint32_t level) {
    const auto all = feature_levels();
    const auto found = std::ranges::find(all, level, &FeatureLevel::level);
    return found == all.end() ? nullptr : &*found;
}

std::uint32_t level_of_entry_type(std::uint32_t type) {
    for (const FeatureLevel& one : feature_levels()) {
        if (std::ranges::find(one.entry_types, type) != one.entry_types.end()) return one.level;
    }
    return oldest_level;
}

std::uint32_t level_of_contents(const schema::Entry& entry) {
    if (entry.rehearse().level() != 0) return entry.rehearse().level();
    const std::uint32_t by_type =
        std::max(level_of_entry_type(entry.type()), level_of_global_rows(entry));
    if (has_parts_of_sixth_level(entry)) return std::max(by_type, release_0_6_level);
    if (has_parts_of_fifth_level(entry)) return std::max(by_type, release_0_5_level);
    if (has_parts_of_fourth_level(entry)) return std::max(by_type, release_0_4_level);
    if (has_parts_of_third_level(entry)) return std::max(by_type, release_0_3_level);
    return has_parts_of_second_level(entry) ? std::max(by_type, release_0_2_level) : by_type;
}

std::uint32_t needed_level(const schema::Entry& entry) { return effective_level(entry.level()); }

std::uint32_t newest_level_of(const schema::ServerInfo& server) {
    return effective_level(server.level_max());
}

bool supports(const schema::ServerInfo& server, std::uint32_t level) {
    return server.level_min() <= level && level <= newest_level_of(server);
}

std::string level_text(std::uint32_t level) {
    const FeatureLevel* const known = find_feature_level(level);
    std::string text = "level " + std::to_string(level);
    if (known != nullptr) text += " (release " + std::string{known->release} + ")";
    return text;
}

Error level_not_supported(const std::string& what, std::uint32_t needed, std::uint32_t supported) {
    const bool too_old = needed > supported;
    return {Errc::unsupported,
            what + " needs feature level " + std::to_string(needed) +
                ", and this server supports " + std::to_string(oldest_level) + " to " +
                std::to_string(supported) +
                (too_old ? "; the cluster's upgrade was finalized: start the release that it was "
                           "upgraded to, or a newer one"
                         : "; start a release between that one and this one first, and finalize "
                           "the upgrade to it")};
}

}  // namespace drover::state
