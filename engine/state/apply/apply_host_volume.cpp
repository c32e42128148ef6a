// Applies changes of dynamic host volumes and their claims. A request only records an operation;
// the report of the volume's node completes it.
#include <algorithm>

#include "engine/base/quoted.hpp"
#include "engine/schema/objects/host_volumes.hpp"
#include "engine/schema/objects/statuses.hpp"
#include "engine/state/apply/apply.hpp"
#include "engine/state/apply/apply_csi.hpp"
#include "engine/state/copied.hpp"
#include "engine/state/quotas/ledger.hpp"
#include "engine/state/rules/host_volumes.hpp"
#include "engine/state/rules/names.hpp"

namespace drover::state {
namespace {

using VolumeOperation = schema::HostVolumeOperation;

constexpr std::size_t failed_volumes_kept = 32;  // of each node

void put_volume(Context& context, schema::HostVolume volume) {
    volume.set_modify_time(context.wall_ns);
    context.put<HostVolumes>(std::move(volume));
}

Result<void> put_within_quota(Context& context, const schema::HostVolume& volume) {
    const auto stored = context.find<HostVolumes>(to_uuid(volume.id()));
    return check_storage_quota(context.tables(), stored.get(), volume).map([&] {
        put_volume(context, volume);
    });
}

void erase_volume(Context& context, const std::string& id) {
    std::vector<Uuid> claims;
    const auto indexed = owned(context.tables().derived.claims_by_volume, to_uuid(id));
    for (auto claim = indexed.begin(); claim != indexed.end(); ++claim)
        claims.push_back(claim.key().id);
    for (const Uuid& claim : claims) context.write.erase<VolumeClaims>(claim);
    context.write.erase<HostVolumes>(to_uuid(id));
}

std::vector<HostVolumes::Pointer> copy_volumes_on(const Context& context, const std::string& node) {
    return copied(volumes_on(context.tables(), to_uuid(node)));
}

void prune_failed_volumes(Context& context, const std::string& node) {
    auto failed = copy_volumes_on(context, node);
    std::erase_if(failed, [](const auto& one) { return !schema::has_failed(*one); });
    if (failed.size() > failed_volumes_kept)
        erase_volume(context,
                     std::ranges::min(failed, {}, &schema::HostVolume::modify_index)->id());
}

VolumeOperation& begin_operation(schema::HostVolume& volume, const schema::HostVolumeChange& change,
                                 VolumeOperation::Kind kind, const char* description) {
    volume.set_state("pending");
    volume.set_state_description(description);
    VolumeOperation& operation = *volume.mutable_operation() = {};
    operation.set_id(change.operation_id());
    operation.set_kind(kind);
    return operation;
}

bool can_run_plugins(const NodePtr& node) {
    return node && is_present(*node) && schema::supports_dynamic_volumes(*node);
}

Result<schema::HostVolume> unused_volume(const Context& context, const std::string& id) {
    const auto volume = context.find<HostVolumes>(to_uuid(id));
    if (!volume || schema::has_failed(*volume)) return no_such_volume();
    const auto users = users_of(context.view(), *volume);
    if (users.empty()) return *volume;
    return fail(Errc::conflict, "volume " + drover::quoted(volume->name()) +
                                    " is in use by allocation " + users.front()->id.text() +
                                    "; stop its job first");
}

Result<void> create_volume(Context& context, const schema::HostVolumeChange& change) {
    schema::HostVolume volume = change.create();
    if (auto checked = check_id("a volume", volume.id()); !checked) return checked;
    if (!find_namespace(context.tables(), volume.namespace_()))
        return fail(Errc::invalid_argument, "namespace " + drover::quoted(volume.namespace_()) +
                                                " does not exist; create it first");
    for (const std::string& candidate : change.candidates()) {
        const NodePtr node = context.node(to_uuid(candidate));
        if (!can_run_plugins(node) || !lack_of_room(context.tables(), *node, volume).empty())
            continue;
        volume.set_node_id(node->id());
        volume.set_node_pool(node->node_pool());
        volume.set_create_index(context.index());
        volume.set_create_time(context.wall_ns);
        begin_operation(volume, change, VolumeOperation::CREATE, "it is being created");
        return put_within_quota(context, volume);
    }
    return fail(Errc::conflict, "could not place volume " + drover::quoted(volume.name()) +
                                    ": the chosen nodes have changed meanwhile; try again");
}

Result<void> update_volume(Context& context, const schema::HostVolumeChange& change) {
    const schema::HostVolume& wanted = change.update();
    auto volume = unused_volume(context, wanted.id());
    if (!volume) return tl::unexpected{volume.error()};
    const auto refuse = [&](const std::string& why) {
        return fail(Errc::conflict,
                    "cannot update volume " + drover::quoted(volume->name()) + ": " + why);
    };
    if (!volume->operation().is_done())
        return refuse(volume->state_description() + "; try again later");
    const NodePtr node = context.node(to_uuid(volume->node_id()));
    if (!can_run_plugins(node)) return refuse("its node is down; start it");
    if (const std::string why = lack_of_room(context.tables(), *node, wanted); !why.empty())
        return refuse(why);
    *volume->mutable_constraints() = wanted.constraints();
    VolumeOperation& update =
        begin_operation(*volume, change, VolumeOperation::UPDATE, "it is being updated");
    update.set_capacity_min_bytes(wanted.requested_capacity_min_bytes());
    update.set_capacity_max_bytes(wanted.requested_capacity_max_bytes());
    update.set_capacity_bytes(wanted.capacity_bytes());
    *update.mutable_parameters() = wanted.parameters();
    *update.mutable_capabilities() = wanted.requested_capabilities();
    return put_within_quota(context, *volume);
}

Result<void> delete_volume(Context& context, const schema::HostVolumeChange& change) {
    auto volume = unused_volume(context, change.remove().volume_id());
    if (!volume) return tl::unexpected{volume.error()};
    const bool is_forced = change.remove().force();
    if (can_run_plugins(context.node(to_uuid(volume->node_id())))) {
        if (!schema::is_being_deleted(*volume))
            begin_operation(*volume, change, VolumeOperation::DELETE, "it is being deleted");
        if (is_forced) volume->mutable_operation()->set_force(true);
        put_volume(context, std::move(*volume));
    } else if (is_forced) {
        erase_volume(context, volume->id());
    } else {
        return fail(Errc::conflict,
                    "the node of volume " + drover::quoted(volume->name()) +
                        " is down; start it, or use -force to leave the data there");
    }
    return {};
}

void apply_volume_report(Context& context, schema::HostVolume volume,
                         const schema::HostVolumeReport& report) {
    const bool has_succeeded = report.error().empty();
    if (schema::is_being_deleted(volume) && (has_succeeded || volume.operation().force()))
        return erase_volume(context, volume.id());
    if (has_succeeded) volume = schema::as_requested(std::move(volume));
    volume.set_state(report.is_ready() ? "ready" : "unavailable");
    volume.set_state_description(report.is_ready() ? "" : report.error());
    if (report.is_ready() && !volume.is_registered()) {
        volume.set_host_path(report.host_path());
        volume.set_capacity_bytes(report.capacity_bytes());
    }
    if (VolumeOperation& operation = *volume.mutable_operation(); !operation.is_done()) {
        operation.set_is_done(true);
        operation.set_error(report.error());
        if (!has_succeeded && operation.kind() == VolumeOperation::CREATE)
            volume.set_state("failed");
    }
    put_volume(context, volume);
    if (schema::has_failed(volume)) prune_failed_volumes(context, volume.node_id());
}

Result<void> apply_volume_reports(Context& context, const schema::HostVolumeChange& change) {
    const std::string& node = change.report().node_id();
    if (!can_run_plugins(context.node(to_uuid(node))))
        return fail(Errc::conflict, "the node counts as down; it must send a heartbeat first");
    if (auto checked = check_ids("an evaluation", change.evaluations()); !checked) return checked;
    for (const schema::HostVolumeReport& report : change.report().reports()) {
        const auto volume = context.find<HostVolumes>(to_uuid(report.volume_id()));
        if (volume && volume->node_id() == node && !schema::has_failed(*volume) &&
            volume->modify_index() == report.modify_index())
            apply_volume_report(context, *volume, report);
    }
    upsert_evaluations(context, change.evaluations());
    return {};
}

}  // namespace

Result<void> apply_body(Context& context, const schema::HostVolumeChange& body) {
    if (body.has_create()) return create_volume(context, body);
    if (body.has_update()) return update_volume(context, body);
    if (body.has_remove()) return delete_volume(context, body);
    if (body.has_report()) return apply_volume_reports(context, body);
    context.write.erase<VolumeClaims>(to_uuid(body.remove_claim()));
    return {};
}

void mark_volumes_unavailable(Context& context, const schema::Node& node, const char* reason) {
    for (const auto& stored : copy_volumes_on(context, node.id())) {
        if (schema::has_failed(*stored)) continue;
        schema::HostVolume volume = *stored;
        volume.set_state("unavailable");
        volume.set_state_description(reason);
        put_volume(context, std::move(volume));
    }
}

void erase_node(Context& context, const Uuid& id) {
    const NodePtr node = context.node(id);
    if (!node) return;
    for (const auto& volume : copy_volumes_on(context, node->id())) {
        if (node->gc_volumes_on_node_gc() || schema::has_failed(*volume))
            erase_volume(context, volume->id());
    }
    mark_volumes_unavailable(context, *node, "its node was removed");
    context.write.erase<Nodes>(id);
    review_csi_node(context, id);
}

void record_claims(Context& context, const schema::Allocation& allocation) {
    const JobKey job{allocation.namespace_(), allocation.job_id()};
    for (const schema::VolumeBinding& binding :
         allocation.allocated_resources().shared().volumes()) {
        const auto volume = context.find<HostVolumes>(to_uuid(binding.volume_id()));
        if (!volume || !Uuid::from_raw(binding.claim_id())) continue;
        const auto stored = find_claim(context.tables(), job, allocation.name(), volume->name());
        if (stored && stored->volume_id() != volume->id()) continue;
        auto claim = std::make_shared<schema::HostVolumeClaim>();
        claim->set_id(stored ? stored->id() : binding.claim_id());
        claim->set_namespace_(job.namespace_);
        claim->set_job_id(job.id);
        claim->set_task_group_name(allocation.task_group());
        claim->set_alloc_id(allocation.id());
        claim->set_alloc_name(allocation.name());
        claim->set_volume_id(volume->id());
        claim->set_volume_name(volume->name());
        claim->set_create_index(stored ? stored->create_index() : context.index());
        claim->set_modify_index(context.index());
        context.write.put<VolumeClaims>(std::move(claim));
    }
}

void erase_claims(Context& context, const JobKey& job) {
    for (const auto& claim : copied(claims_of(context.tables(), job)))
        context.write.erase<VolumeClaims>(to_uuid(claim->id()));
}

std::span<const Applier> host_volume_appliers() {
    static constexpr std::array table{
        applier<&schema::Entry::change_host_volume>(schema::Entry::kChangeHostVolume),
    };
    return table;
}

}  // namespace drover::state
