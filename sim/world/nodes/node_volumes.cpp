#include "sim/world/nodes/node_volumes.hpp"

#include <algorithm>

#include "engine/client/records/shared_job.hpp"
#include "engine/schema/allocation.pb.h"
#include "engine/schema/objects/host_volumes.hpp"
#include "engine/state/rules/host_volumes.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {

void NodeVolumes::run_plugin(World& world, const NodeProcess& node,
                             const client::RunVolumePlugin& call) {
    using namespace std::chrono_literals;
    const bool is_slow = !is_repaired_ && call.volume->plugin_id() == "flaky" && prng_.chance(1, 3);
    node.after(world, prng_.between(Duration{}, is_slow ? Duration{15s} : Duration{50ms}),
               [call](World& later, NodeProcess& same) {
                   // The agent may die before it sees the result.
                   same.tell_later(later, 100ms, same.volumes.end_call(later, same, call));
               });
}

client::VolumePluginEnded NodeVolumes::end_call(World& world, const NodeProcess& node,
                                                const client::RunVolumePlugin& call) {
    const schema::HostVolume& volume = *call.volume;
    const Uuid id = state::to_uuid(volume.id());
    // A detached volume fails more often, so that some allocations give up on it. A series of
    // failures outlasts the agent's whole backoff, and ends before a rest demands convergence.
    constexpr int failures_in_a_row_max = 16;
    if (!is_repaired_ && volume.plugin_id() == "flaky" &&
        prng_.chance(detached_.contains(id) ? 3 : 1, 4) &&
        ++failures_[id] <= failures_in_a_row_max) {
        world.marks.add("volume.plugin_failed");
        return {.volume = id, .error = "the simulated plugin has failed"};
    }
    failures_.erase(id);
    if (!call.deletes) {
        if (existing_.insert(id).second) world.marks.add("volume.created");
        if (detached_.erase(id) != 0) world.marks.add("volume.restored");
        deleted_.erase(id);
        return {id, volume.host_path().empty() ? "/volumes/" + id.text() : volume.host_path(),
                schema::reserved_bytes(volume)};
    }
    world.judge("volumes");
    for (const auto& [allocation, use] : uses_[id]) {
        if (node.tasks.runs_any_of(allocation))
            world.fail("volumes", "volume " + volume.name() + " is deleted under allocation " +
                                      allocation.text());
    }
    world.marks.add("volume.deleted");
    existing_.erase(id);
    deleted_.insert(id);
    return {id};
}

// The modes come from the job, so that a wrong binding cannot hide a second writer.
void NodeVolumes::check_start(World& world, const NodeProcess& node,
                              const client::StartTask& start) {
    for (const auto& binding : start.allocation->allocated_resources().shared().volumes()) {
        if (binding.has_csi()) continue;
        world.judge("volumes");
        const auto requests = start.job->group(start.allocation->task_group())
                                  .value_or(schema::TaskGroup{})
                                  .volumes();
        const auto request =
            std::ranges::find(requests, binding.request(), &schema::VolumeRequest::name);
        const Uuid id = state::to_uuid(binding.volume_id());
        const std::string starts = start.allocation->name() + " starts on volume " + id.text();
        if (request == requests.end())
            return world.fail("volumes", starts + ", which its job does not request");
        if (detached_.contains(id) || deleted_.contains(id))
            world.fail("volumes", starts + ", which is not attached");
        const Use own{!request->read_only(), request->access_mode() == "single-node-single-writer"};
        for (const auto& [other, use] : uses_[id]) {
            if (other != start.key.allocation && own.writes && use.writes &&
                (own.wants_to_be_alone || use.wants_to_be_alone) && node.tasks.runs_any_of(other))
                world.fail("volumes", starts + " beside the writer " + other.text());
        }
        uses_[id][start.key.allocation] = own;
        world.marks.add("volume.mounted");
    }
}

std::string NodeVolumes::difference(const NodeProcess& node, const state::StateView& view) const {
    for (const auto& volume : state::volumes_on(view.tables(), node.id())) {
        if (schema::has_failed(*volume)) continue;
        const Uuid id = state::to_uuid(volume->id());
        const std::string name = "volume " + volume->name() + " of " + node.name();
        if (volume->state() != "ready")
            return name + " stays " + volume->state() + ": " + volume->state_description();
        if (!existing_.contains(id) || detached_.contains(id))
            return name + " counts as ready, but is not attached";
    }
    return {};
}

}  // namespace drover::sim
