#include "sim/script/workloads/csi_operators.hpp"

#include <algorithm>

#include "engine/schema/pairs.hpp"
#include "engine/schema/request.pb.h"
#include "engine/state/rules/csi.hpp"
#include "sim/script/workloads/workload.hpp"
#include "sim/world/external/csi_messages.hpp"
#include "sim/world/external/simulated_storage.hpp"
#include "sim/world/machines.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

constexpr std::uint64_t turns_per_inquiry = 8;

schema::CsiVolume csi_volume_with_all_modes(const schema::Job& job, const std::string& id) {
    schema::CsiVolume volume;
    volume.set_namespace_(job.namespace_());
    volume.set_id(id);
    volume.set_requested_capacity_max(std::int64_t{1} << 40);
    volume.mutable_mount_options()->set_fs_type("ext4");
    volume.mutable_mount_options()->add_mount_flags("noatime");
    add_sample_pair(*volume.mutable_secrets());
    add_sample_pair(*volume.mutable_parameters());
    for (const std::string_view mode : schema::csi_access_modes) {
        schema::CsiCapability& capability = *volume.add_requested_capabilities();
        capability.set_access_mode(std::string{mode});
        capability.set_attachment_mode("file-system");
    }
    return volume;
}

}  // namespace

CsiOperators::CsiOperators(const Scenario& scenario, const Prng& root)
    : prng_{root.stream("csi operators")}, clients_{clients_of(scenario.clients, "csi-operator")} {
    for (const ClientLoad& client : clients_of(scenario.clients, "csi-administrator"))
        clients_.push_back(client);
    for (const JobLoad& load : scenario.jobs) {
        if (!load.spec || clients_.empty()) continue;
        for (const schema::TaskGroup& group : load.spec->task_groups()) {
            for (const std::string& id : volume_names_of(group))
                wanted_.push_back(csi_volume_with_all_modes(*load.spec, id));
            for (const schema::Task& task : group.tasks()) {
                if (task.has_csi_plugin_config()) plugins_.push_back(task.csi_plugin_config().id());
            }
        }
    }
}

void CsiOperators::start(World& world) {
    for (const ClientLoad& client : clients_) act_after(world, client.interval, client);
}

void CsiOperators::act_after(World& world, Duration delay, const ClientLoad& client) {
    world.after(delay, [client](World& later) { later.part<CsiOperators>().act(later, client); });
}

void CsiOperators::act(World& world, const ClientLoad& client) {
    const bool is_working = !world.part<Workload>().stopped() && !world.part<Workload>().resting();
    world.part<SimulatedStorage>().set_faults(is_working);
    act_after(world, prng_.between(Duration{}, client.interval * 2), client);
    if (world.most_advanced() == nullptr || world.nodes.empty()) return;
    detach_where_asked(world);
    if (!is_working) return;
    if (!wanted_.empty() && !plugins_.empty())
        client.kind == "csi-operator" ? change_a_volume(world) : register_a_volume(world);
    NodeProcess& node = world.nodes[prng_.below(world.nodes.size())];
    if (prng_.chance(1, 10)) node.plugin.disturb(world, node, prng_);
}

void CsiOperators::change_a_volume(World& world) {
    schema::CsiRequest request;
    schema::CsiVolume& volume = *request.mutable_volume() = wanted_[prng_.below(wanted_.size())];
    if (world.most_advanced()->view().find<state::CsiVolumes>(state::CsiVolumes::key(volume)) &&
        !prng_.chance(1, 4)) {
        if (++turns_ % turns_per_inquiry == 0) inquire(world, request);
        return;
    }
    volume.set_name(volume.id() + "-" + std::to_string(++requests_));
    volume.set_plugin_id(plugins_[prng_.below(plugins_.size())]);
    volume.set_requested_capacity_min(static_cast<std::int64_t>(prng_.below(requests_)));
    if (prng_.chance(1, 3)) request.set_kind(schema::CsiRequest::DELETE);
    send(world, request);
}

void CsiOperators::register_a_volume(World& world) {
    const schema::CsiRequest request = draw_registration(world.most_advanced()->view());
    // Storage that is local to a node exists only where it was created.
    if (!request.volume().plugin_id().starts_with("local")) send(world, request);
}

// The servers must refuse most of the changes to a stored volume.
schema::CsiRequest CsiOperators::draw_registration(const state::StateView& view) {
    schema::CsiRequest request;
    schema::CsiVolume& volume = *request.mutable_volume() = wanted_[prng_.below(wanted_.size())];
    volume.set_name(volume.id() + "-" + std::to_string(++requests_));
    volume.set_plugin_id(plugins_[prng_.below(plugins_.size())]);
    add_sample_pair(*volume.mutable_context());
    const auto stored = view.find<state::CsiVolumes>(state::CsiVolumes::key(volume));
    request.set_kind(schema::CsiRequest::REGISTER);
    if (!stored) return request;
    switch (prng_.below(8)) {
        case 0:
            volume.set_external_id(stored->external_id());
            volume.set_id(volume.id() + "-alias");
            if (!view.find<state::CsiVolumes>(state::CsiVolumes::key(volume))) break;
            [[fallthrough]];
        case 1:
            request.set_kind(schema::CsiRequest::DEREGISTER);
            break;
        case 2:
            volume.set_external_id(volume.id() + "-other");
            break;
        case 3:
            prng_.chance(1, 2) ? volume.set_clone_id("other") : volume.set_snapshot_id("other");
            break;
        case 4:
            schema::add_pair(*volume.mutable_parameters(), "tier", "other");
            break;
        case 5:
            volume.set_requested_capacity_max(stored->capacity() / 2);
            break;
        case 6:
            volume.mutable_requested_capabilities()->RemoveLast();
            break;
        default:
            volume.set_external_id(stored->external_id());
    }
    return request;
}

// Sends a request that changes no volume.
void CsiOperators::inquire(World& world, schema::CsiRequest request) {
    using Request = schema::CsiRequest;
    constexpr std::array kinds{Request::CREATE_SNAPSHOT, Request::DELETE_SNAPSHOT,
                               Request::LIST_SNAPSHOTS, Request::LIST_VOLUMES};
    request.set_kind(kinds.at(prng_.below(kinds.size())));
    if (request.kind() != Request::CREATE_SNAPSHOT) request.mutable_volume()->clear_id();
    request.mutable_volume()->set_plugin_id(plugins_[prng_.below(plugins_.size())]);
    request.mutable_snapshot()->set_id("s");
    request.mutable_snapshot()->set_name("nightly");
    add_sample_pair(*request.mutable_snapshot()->mutable_parameters());
    request.set_per_page(1);
    request.set_next_token("t");
    send(world, request);
}

// An operator does what a claim asks for, after making sure that the machine is off, or that it has
// neither the task nor a plugin to unmount the volume.
void CsiOperators::detach_where_asked(World& world) {
    const state::StateView view = world.most_advanced()->view();
    for (const NodeProcess& node : world.nodes) {
        for (const auto& attachment : state::attachments_on(view.tables(), node.id())) {
            const auto asks = [&](const schema::CsiClaim& one) {
                return one.state() == schema::CsiClaim::ENDING && !one.waits_for().empty();
            };
            if (!(node.lost() || attachment->is_stuck()) ||
                std::ranges::none_of(attachment->claims(), asks))
                continue;
            schema::CsiRequest request;
            request.set_kind(schema::CsiRequest::DETACH);
            request.mutable_volume()->set_namespace_(attachment->namespace_());
            request.mutable_volume()->set_id(attachment->volume_id());
            request.set_node_id(attachment->node_id());
            send(world, request);
        }
    }
}

void CsiOperators::send(World& world, const schema::CsiRequest& request) {
    auto envelope = std::make_shared<schema::Request>();
    *envelope->mutable_csi() = request;
    envelope->set_namespace_(request.volume().namespace_());
    envelope->mutable_authentication()->mutable_vouched()->set_server(true);
    const auto server = static_cast<std::uint32_t>(prng_.below(world.servers.size()));
    world.requests.ask(world, std::nullopt, server, envelope, std::chrono::seconds{5},
                       [](World&, const Answer&) {});
}

}  // namespace drover::sim
