#include "sim/script/workloads/volume_operators.hpp"

#include <algorithm>

#include "engine/schema/objects/host_volumes.hpp"
#include "engine/state/rules/host_volumes.hpp"
#include "sim/script/workloads/workload.hpp"
#include "sim/world/machines.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

schema::HostVolume volume_with_all_modes(const schema::Job& job, const std::string& name) {
    schema::HostVolume volume;
    volume.set_namespace_(job.namespace_());
    volume.set_name(name);
    for (const std::string mode : {"writer", "reader-only", "single-writer", "multi-writer"}) {
        schema::HostVolumeCapability& capability = *volume.add_requested_capabilities();
        capability.set_access_mode("single-node-" + mode);
        capability.set_attachment_mode("file-system");
    }
    return volume;
}

template <class Kind>
typename Kind::Pointer random_row(const state::StateView& view, Prng& prng) {
    typename Kind::Pointer chosen;
    for (std::uint64_t seen = 0; const auto& row : view.tables().of<Kind>().all()) {
        if (prng.below(++seen) == 0) chosen = row;
    }
    return chosen;
}

void check_claim(World& world, const state::StateView& view, const schema::HostVolumeClaim& claim) {
    const state::JobKey job{claim.namespace_(), claim.job_id()};
    const auto volume = view.find<state::HostVolumes>(state::to_uuid(claim.volume_id()));
    if (claim.modify_index() == view.applied_index()) world.judge("volumes");
    if (!volume || !view.job(job))
        return world.fail("volumes",
                          "the claim of " + claim.alloc_name() + " outlives its volume or its job");
    if (claim.modify_index() > claim.create_index()) world.marks.add("volume.reclaimed");
    for (const auto& row : view.allocations_of(job)) {
        if (row->body.name() == claim.alloc_name() &&
            row->body.create_index() > claim.create_index() &&
            row->node_id.raw() != volume->node_id())
            world.fail("volumes", claim.alloc_name() + " was placed away from its sticky volume");
    }
}

void check_planned_writers(World& world, const state::StateView& view,
                           const schema::HostVolume& volume) {
    int writers = 0;
    bool is_exclusive = false;
    for (const auto& user : state::users_of(view, volume)) {
        const auto resources = user->body.allocated_resources();
        const auto& binding = *std::ranges::find(resources.shared().volumes(), volume.id(),
                                                 &schema::VolumeBinding::volume_id);
        writers += binding.writes() ? 1 : 0;
        is_exclusive = is_exclusive || binding.is_only_writer();
    }
    if (is_exclusive && writers > 1)
        world.fail("volumes", "two writers are placed on volume " + volume.name());
}

// Every simulated node has both plugins, and these volumes name no pool and no constraint.
void check_refusal(World& world, const Answer& answer) {
    if (!answer.response || !answer.response->failure().message().contains("could not place"))
        return;
    const std::string& text = answer.response->failure().message();
    world.judge("volumes");
    if (world.omits("imported-volumes", world.scenario.cluster.state != nullptr)) return;
    for (const char* const reason : {"is missing", "the pool is not", "the constraint",
                                     "needs an upgrade", "status is ready"}) {
        if (text.contains(reason)) world.fail("volumes", "a refusal has a false reason: " + text);
    }
}

}  // namespace

VolumeOperators::VolumeOperators(const Scenario& scenario, const Prng& root)
    : prng_{root.stream("volume operators")},
      clients_{clients_of(scenario.clients, "volume-operator")} {
    for (const JobLoad& load : scenario.jobs) {
        if (!load.spec || clients_.empty()) continue;
        for (const schema::TaskGroup& group : load.spec->task_groups()) {
            for (const std::string& name : volume_names_of(group))
                wanted_.push_back(volume_with_all_modes(*load.spec, name));
        }
    }
    if (wanted_.empty() && !clients_.empty())
        wanted_.push_back(volume_with_all_modes({}, "unused"));
}

void VolumeOperators::start(World& world) {
    for (const ClientLoad& client : clients_) act_later(world, client.interval);
}

void VolumeOperators::act_later(World& world, Duration interval) {
    world.after(prng_.between(Duration{}, interval * 2),
                [interval](World& later) { later.part<VolumeOperators>().act(later, interval); });
}

void VolumeOperators::act(World& world, Duration interval) {
    if (world.part<Workload>().stopped()) {
        for (NodeProcess& node : world.nodes) node.volumes.repair_plugin();
        return;
    }
    act_later(world, interval);
    if (world.most_advanced() == nullptr || world.part<Workload>().resting()) return;
    auto request = std::make_shared<schema::Request>(draw_request(world.most_advanced()->view()));
    request->mutable_authentication()->mutable_vouched()->set_server(true);
    const auto server = static_cast<std::uint32_t>(prng_.below(world.servers.size()));
    world.requests.ask(world, std::nullopt, server, request, std::chrono::seconds{5},
                       check_refusal);
}

schema::Request VolumeOperators::draw_request(const state::StateView& view) {
    schema::Request request;
    const auto claim = random_row<state::VolumeClaims>(view, prng_);
    const auto stored = random_row<state::HostVolumes>(view, prng_);
    if (claim && prng_.chance(1, 30)) {
        request.set_namespace_(claim->namespace_());
        request.set_delete_volume_claim(claim->id());
    } else if (stored && prng_.chance(1, 3)) {
        request.set_namespace_(stored->namespace_());
        request.mutable_delete_host_volume()->set_volume_id(stored->id());
        request.mutable_delete_host_volume()->set_force(prng_.chance(1, 8));
    } else if (const auto node = random_row<state::Nodes>(view, prng_);
               node && prng_.chance(1, 8)) {
        schema::HostVolume& volume = *request.mutable_register_host_volume() =
            wanted_[prng_.below(wanted_.size())];
        volume.set_node_id(node->id());
        volume.set_host_path("/srv/" + volume.name());
        request.set_namespace_(volume.namespace_());
    } else {
        schema::HostVolume& volume = *request.mutable_create_host_volume() =
            wanted_[prng_.below(wanted_.size())];
        volume.set_plugin_id(prng_.chance(1, 2) ? "flaky" : "mkdir");
        if (stored && prng_.chance(1, 4)) volume = *stored;
        volume.set_requested_capacity_min_bytes(volume.capacity_bytes() + (std::int64_t{1} << 30));
        volume.set_requested_capacity_max_bytes(volume.requested_capacity_min_bytes());
        request.set_namespace_(volume.namespace_());
    }
    return request;
}

void VolumeOperators::poll(World& world) {
    if (clients_.empty() || world.most_advanced() == nullptr) return;
    const state::StateView view = world.most_advanced()->view();
    if (std::exchange(checked_index_, view.applied_index()) == view.applied_index()) return;
    for (const auto& claim : view.tables().of<state::VolumeClaims>().all())
        check_claim(world, view, *claim);
    for (const auto& volume : view.tables().of<state::HostVolumes>().all())
        check_planned_writers(world, view, *volume);
}

}  // namespace drover::sim
