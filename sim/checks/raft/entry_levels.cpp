#include "sim/checks/raft/entry_levels.hpp"

#include "engine/schema/entry.pb.h"
#include "engine/state/features.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

// These fields first appeared with the release of that level. The list does not come from the
// engine, so the check also finds a field that the engine forgets to gate.
constexpr std::pair<std::string_view, std::uint32_t> gated_fields[]{
    {"apply_plan.plan.placement_batches", 2},
    {"apply_plan.plan.placements.allocations.allocated_resources.tasks.cpu.reserved_cores", 2},
    {"deregister_job.no_shutdown_delay", 2},
    {"reap.everything", 2},
    {"reap.jobs", 2},
    {"register_job.job.dispatched", 2},
    {"register_job.periodic_launch_ns", 2},
    {"register_job.scaling", 2},
    {"register_node.create_node_pool", 2},
    {"tracked_job_versions", 2},
    {"update_allocations.with_known_tasks", 2},
    {"reap.restoration", 3},
    {"restore_state.pieces", 3},
    {"change_acl.reseal", 4},
    {"change_root_key.rewrap", 4},
    {"apply_plan.plan.takeovers", 5},
    {"change_namespace.namespace.quota", 5},
    {"change_region.rows.quotas", 5},
    {"change_csi.reseal", 5},
    {"change_scheduler_configuration.configuration.allow_overlap", 6},
    {"register_job.job.task_groups.allow_overlap", 6},
    {"update_allocations.allocations.check_results", 6},
    {"update_allocations.with_known_tasks.check_results", 6},
};

bool has_path(const google::protobuf::Message& message, std::string_view path) {
    const std::string name{path.substr(0, path.find('.'))};
    const auto* const field = message.GetDescriptor()->FindFieldByName(name);
    ENSURE(field != nullptr);
    const auto& reflection = *message.GetReflection();
    const int count = field->is_repeated() ? reflection.FieldSize(message, field)
                                           : int{reflection.HasField(message, field)};
    if (name == path) return count > 0;
    for (int i = 0; i < count; ++i) {
        const auto& part = field->is_repeated() ? reflection.GetRepeatedMessage(message, field, i)
                                                : reflection.GetMessage(message, field);
        if (has_path(part, path.substr(name.size() + 1))) return true;
    }
    return false;
}

}  // namespace

void check_entry_levels(World& world, const ServerProcess& server, const raft::WriteLog& write) {
    const std::uint32_t level = state::effective_level(server.view().feature_level());
    if (level >= state::newest_level || !server.is_elected() || !server.release().empty()) return;
    for (const raft::Entry& written : write.entries) {
        schema::Entry entry;
        if (written.term != server.term() || written.kind != raft::EntryKind::normal ||
            !entry.ParseFromString(std::string{written.payload()}))
            continue;
        world.judge("feature-level");
        const auto check = [&](std::string_view what, std::uint32_t needed) {
            if (needed <= level) return;
            world.fail("feature-level",
                       "entry " + std::to_string(written.index.value()) + " has " +
                           std::string{what} + " of level " + std::to_string(needed) +
                           ", but the cluster is at level " + std::to_string(level));
        };
        for (const auto& [path, needed] : gated_fields) {
            if (has_path(entry, path)) check(path, needed);
        }
        check("contents", state::level_of_contents(entry));
    }
}

}  // namespace drover::sim
