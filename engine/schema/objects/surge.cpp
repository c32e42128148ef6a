#include "engine/schema/objects/surge.hpp"

#include <algorithm>

#include "engine/base/quoted.hpp"
#include "engine/schema/objects/csi_rules.hpp"
#include "engine/schema/objects/disconnect.hpp"

namespace drover::schema {
namespace {

bool is_exclusive_volume(const VolumeRequest& volume) {
    if (volume.per_alloc() || volume.sticky()) return true;
    const std::string& mode = volume.access_mode();
    if (volume.type() == "csi" && !mode.starts_with("multi-node-")) return true;
    return !volume.read_only() && !mode.ends_with("-reader-only") &&
           !mode.ends_with("-multi-writer");
}

}  // namespace

std::string overlap_obstacle(const TaskGroup& group) {
    const auto volume = std::ranges::find_if(group.volumes(), is_exclusive_volume);
    if (volume != group.volumes().end())
        return "volume " + drover::quoted(volume->name()) + " is exclusive to one allocation";
    if (group.ephemeral_disk().sticky() || group.ephemeral_disk().migrate())
        return "ephemeral_disk passes its data on only after the old allocation has stopped";
    if (time_to_stop_alone(group))
        return "stop_on_client_after promises that an allocation never runs twice";
    return runs_csi_plugin(group) ? "a CSI plugin leaves its node last" : "";
}

bool has_surge(const Job& job) {
    return std::ranges::any_of(job.task_groups(), [](const TaskGroup& group) {
        return group.update().max_surge() > 0 || group.migrate().max_surge() > 0;
    });
}

bool has_move_settings(const Job& job) {
    const auto has_any = [](const auto& block) {
        return block.update().has_max_surge() || block.migrate().has_max_surge() ||
               block.migrate().has_rebalance();
    };
    return has_any(job) || std::ranges::any_of(job.task_groups(), has_any);
}

}  // namespace drover::schema
