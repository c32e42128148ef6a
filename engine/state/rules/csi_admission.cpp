#include "engine/state/rules/csi_admission.hpp"

#include <algorithm>

#include "engine/base/quoted.hpp"
#include "engine/state/features.hpp"
#include "engine/state/rules/names.hpp"

namespace drover::state {
namespace {

using schema::CsiRequest;
using schema::CsiVolume;

tl::unexpected<Error> refuse_for(const CsiVolume& volume, const std::string& why) {
    return fail(Errc::conflict, "volume " + drover::quoted(volume.id()) + ": " + why);
}

std::map<std::string, std::string> map_of_pairs(
    const google::protobuf::RepeatedPtrField<schema::StringPair>& pairs) {
    std::map<std::string, std::string> map;
    for (const schema::StringPair& one : pairs) map[one.key()] = one.value();
    return map;
}

// Returns the name of a field that cannot change and has another value, or null.
const char* changed_fixed_field(const CsiVolume& given, const CsiVolume& stored) {
    const auto differs = [&](auto field) {
        return !(given.*field)().empty() && (given.*field)() != (stored.*field)();
    };
    if (differs(&CsiVolume::plugin_id)) return "plugin_id";
    if (differs(&CsiVolume::external_id)) return "external_id";
    if (differs(&CsiVolume::clone_id)) return "clone_id";
    if (differs(&CsiVolume::snapshot_id)) return "snapshot_id";
    if (!given.parameters().empty() &&
        map_of_pairs(given.parameters()) != map_of_pairs(stored.parameters()))
        return "parameters";
    const bool is_moved =
        given.has_requested_topologies() && given.requested_topologies().SerializeAsString() !=
                                                stored.requested_topologies().SerializeAsString();
    return is_moved ? "topology_request" : nullptr;
}

Result<void> admit_update(const Tables& tables, CsiRequest& request, CsiVolume volume) {
    const CsiVolume& given = request.volume();
    if (const char* const field = changed_fixed_field(given, volume))
        return refuse_for(given, field + std::string{" cannot change; create another volume"});
    if (given.requested_capacity_max() != 0 && given.requested_capacity_max() < volume.capacity())
        return refuse_for(given, "capacity_max (" + std::to_string(given.requested_capacity_max()) +
                                     ") is below the present capacity (" +
                                     std::to_string(volume.capacity()) +
                                     "), and a volume cannot shrink");
    for (const auto& attachment : attachments_of(tables, CsiVolumes::key(volume))) {
        for (const schema::CsiClaim& claim : attachment->claims()) {
            if (!schema::offers(given, claim.usage()))
                return refuse_for(given, "keep the capability " + claim.usage().access_mode() +
                                             " for " + describe_claim(tables, *attachment, claim));
        }
    }
    const bool grows = given.requested_capacity_min() >
                       std::max(volume.capacity(), volume.requested_capacity_min());
    volume.set_name(given.name());
    volume.set_requested_capacity_min(given.requested_capacity_min());
    volume.set_requested_capacity_max(given.requested_capacity_max());
    *volume.mutable_requested_capabilities() = given.requested_capabilities();
    // A client that writes back what it has read must not destroy the hidden values.
    if (std::ranges::count(given.mount_options().mount_flags(), schema::redacted_flag) == 0) {
        *volume.mutable_mount_options() = given.mount_options();
        volume.clear_sealed_flags();
        if (given.has_sealed_flags()) *volume.mutable_sealed_flags() = given.sealed_flags();
    }
    if (!given.secrets().empty() || !given.sealed_secrets().empty()) {
        *volume.mutable_secrets() = given.secrets();
        *volume.mutable_sealed_secrets() = given.sealed_secrets();
    }
    if (!given.context().empty()) *volume.mutable_context() = given.context();
    request.set_kind(grows ? CsiRequest::EXPAND : CsiRequest::REGISTER);
    *request.mutable_volume() = std::move(volume);
    return {};
}

// With `spares_ended`, only the claims of allocations that may still run count.
Result<void> check_unclaimed(const StateView& view, const CsiVolume& volume, bool spares_ended) {
    for (const auto& attachment : attachments_of(view.tables(), CsiVolumes::key(volume))) {
        for (const schema::CsiClaim& claim : attachment->claims()) {
            const bool has_ended = claim.state() == schema::CsiClaim::ENDING ||
                                   claim.state() == schema::CsiClaim::RELEASED;
            if (!has_ended || !spares_ended)
                return refuse_for(
                    volume,
                    "volume in use by " + describe_claim(view.tables(), *attachment, claim) +
                        (has_ended ? "; try again when it has ended" : "; stop its job first"));
        }
        if (!spares_ended) return refuse_for(volume, "it is being detached; try again later");
    }
    return {};
}

Result<void> admit_detach(const StateView& view, const CsiRequest& request) {
    const Uuid node = to_uuid(request.node_id());
    const auto attachment = view.find<CsiAttachments>({CsiVolumes::key(request.volume()), node});
    if (!attachment && !view.node(node))
        return fail(Errc::invalid_argument, "node " + node.text() + " not found");
    if (!attachment || !serves_csi(view.tables(), node)) return {};
    const auto live = std::ranges::find(attachment->claims(), schema::CsiClaim::GRANTED,
                                        &schema::CsiClaim::state);
    if (live == attachment->claims().end()) return {};
    return refuse_for(request.volume(), "volume in use by " +
                                            describe_claim(view.tables(), *attachment, *live) +
                                            "; stop that allocation first");
}

// The request's secrets are added to the stored ones, and take precedence.
void complete_with_stored(CsiVolume& volume, const CsiVolume& stored) {
    auto secrets = map_of_pairs(volume.secrets());
    secrets.merge(map_of_pairs(stored.secrets()));
    const auto sealed = volume.sealed_secrets();
    (volume = stored).clear_secrets();
    volume.mutable_sealed_secrets()->MergeFrom(sealed);
    for (const auto& [key, value] : secrets) {
        schema::StringPair& pair = *volume.add_secrets();
        pair.set_key(key);
        pair.set_value(value);
    }
}

Result<void> admit_for_volume(const StateView& view, CsiRequest& request) {
    CsiVolume& volume = *request.mutable_volume();
    const CsiRequest::Kind kind = request.kind();
    const auto stored = view.find<CsiVolumes>(CsiVolumes::key(volume));
    if (kind != CsiRequest::DETACH && pending_change(view.tables(), CsiVolumes::key(volume)))
        return refuse_for(volume, "its plugin is working on another request; try again later");
    if (kind == CsiRequest::CREATE || kind == CsiRequest::REGISTER) {
        if (stored) return admit_update(view.tables(), request, *stored);
        if (!find_namespace(view.tables(), volume.namespace_()))
            return refuse_for(volume, "namespace " + drover::quoted(volume.namespace_()) +
                                          " does not exist; create it first");
        if (volume.external_id().empty()) volume.set_external_id(volume.id());
        *volume.mutable_topologies() = volume.requested_topologies().required();
        return {};
    }
    if (!stored) return fail(Errc::not_found, "volume not found");
    complete_with_stored(volume, *stored);
    if (kind == CsiRequest::DETACH) return admit_detach(view, request);
    if (kind == CsiRequest::CREATE_SNAPSHOT) return {};
    return check_unclaimed(view, volume, kind == CsiRequest::DEREGISTER && request.force());
}

// Returns what the controller cannot do, or null.
const char* lacking_ability(const CsiRequest& request, const schema::CsiControllerInfo& info) {
    switch (request.kind()) {
        case CsiRequest::CREATE:
            if (!request.volume().clone_id().empty() && !info.supports_clone())
                return "cloning volumes";
            return info.supports_create_delete() ? nullptr
                                                 : "creating volumes; use `drover volume register`";
        case CsiRequest::DELETE:
            return info.supports_create_delete()
                       ? nullptr
                       : "deleting volumes; use `drover volume deregister`";
        case CsiRequest::EXPAND:
            return info.supports_expand() ? nullptr : "expanding volumes";
        case CsiRequest::CREATE_SNAPSHOT:
        case CsiRequest::DELETE_SNAPSHOT:
            return info.supports_create_delete_snapshot() ? nullptr : "snapshots";
        case CsiRequest::LIST_SNAPSHOTS:
            return info.supports_list_snapshots() ? nullptr : "listing snapshots";
        case CsiRequest::LIST_VOLUMES:
            return info.supports_list_volumes() ? nullptr : "listing volumes";
        default:
            return nullptr;
    }
}

bool is_shared_freely(const CsiVolume& volume) {
    return !volume.needs_attach() &&
           std::ranges::all_of(volume.requested_capabilities(), [](const auto& one) {
               return one.access_mode() == "multi-node-multi-writer" ||
                      schema::is_reader_only(one.access_mode());
           });
}

bool has_same_storage(const CsiVolume& one, const CsiVolume& other) {
    return other.external_id() == one.external_id() && other.plugin_id() == one.plugin_id() &&
           other.uid() != one.uid();
}

std::string where_registered(const CsiVolume& volume, const CsiVolume& other) {
    return other.namespace_() == volume.namespace_() ? "as " + drover::quoted(other.id())
                                                     : "in another namespace";
}

}  // namespace

Result<std::string> admit_csi_request(const StateView& view, CsiRequest& request) {
    if (auto may = check_deletion(view, request); !may && view.feature_level() >= release_0_5_level)
        return tl::unexpected{may.error()};
    if (!request.volume().id().empty()) {
        if (auto admitted = admit_for_volume(view, request); !admitted)
            return tl::unexpected{admitted.error()};
    }
    if (request.kind() == CsiRequest::DEREGISTER || request.kind() == CsiRequest::DETACH)
        return std::string{};
    const std::string plugin = "plugin " + drover::quoted(request.volume().plugin_id());
    const CsiController controller = choose_controller(view.tables(), request.volume());
    if (controller.node_id.empty()) {
        const CsiPluginSummaries all = csi_plugins(view);
        const auto found = all.find(request.volume().plugin_id());
        if (found == all.end())
            return fail(Errc::invalid_argument,
                        "no such " + plugin + "; run a job with this ID in a csi_plugin block");
        if (found->second.plugin.controller_required())
            return fail(Errc::conflict,
                        plugin + " has no healthy controller; see `drover plugin status`");
    }
    if (const char* const lacking = lacking_ability(request, controller.info))
        return fail(Errc::invalid_argument, plugin + " does not support " + lacking);
    if (controller.info.supports_attach_detach()) request.mutable_volume()->set_needs_attach(true);
    return controller.node_id;
}

// Plugins such as those for NFS ignore the ID, and find the storage through the context.
Result<void> check_external_id(const StateView& view, const CsiVolume& volume) {
    for (const auto& other : view.tables().of<CsiVolumes>().all()) {
        if (!has_same_storage(volume, *other)) continue;
        const auto change = pending_change(view.tables(), CsiVolumes::key(*other));
        if (change && change->request().kind() == CsiRequest::DELETE &&
            view.feature_level() >= release_0_5_level)
            return refuse_for(volume, "its storage is being deleted; try again later");
        const bool is_elsewhere = !volume.needs_attach() && !volume.context().empty() &&
                                  !other->context().empty() &&
                                  map_of_pairs(volume.context()) != map_of_pairs(other->context());
        if (is_elsewhere || (is_shared_freely(volume) && is_shared_freely(*other))) continue;
        return refuse_for(volume, "the storage " + drover::quoted(volume.external_id()) +
                                      " is already registered " + where_registered(volume, *other) +
                                      "; choose another name or external_id");
    }
    return {};
}

// A deletion gives the plugin only the ID, so different contexts protect nothing.
Result<void> check_deletion(const StateView& view, const CsiRequest& request) {
    const auto volume = view.find<CsiVolumes>(CsiVolumes::key(request.volume()));
    if (request.kind() != CsiRequest::DELETE || !volume) return {};
    for (const auto& other : view.tables().of<CsiVolumes>().all()) {
        if (has_same_storage(*volume, *other))
            return refuse_for(*volume, "the storage " + drover::quoted(volume->external_id()) +
                                           " is also registered " +
                                           where_registered(*volume, *other) +
                                           "; use `drover volume deregister`");
    }
    return {};
}

}  // namespace drover::state
