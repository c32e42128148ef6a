// Starts and finishes the CSI requests of operators. A volume changes only after its controller
// plugin has succeeded.
#include <algorithm>

#include "engine/base/saturating.hpp"
#include "engine/state/apply/apply_csi.hpp"
#include "engine/state/copied.hpp"
#include "engine/state/rules/csi_admission.hpp"
#include "engine/state/rules/csi_fan_out.hpp"
#include "engine/state/rules/names.hpp"
#include "engine/state/rules/sealed_volumes.hpp"
#include "engine/state/sealed_secrets.hpp"

namespace drover::state {
namespace {

constexpr std::size_t csi_operations_max = 256;  // pending ones, and as many that have ended
constexpr Duration csi_result_lifetime = std::chrono::minutes{1};

void put_csi_operation(Context& context, schema::CsiOperation operation) {
    operation.set_modify_time(context.wall_ns);
    wake_csi_node(context, operation.controller_id());
    context.put<CsiOperations>(std::move(operation));
}

std::vector<CsiOperations::Pointer> csi_operations(const Context& context, bool ended) {
    return copied(context.tables().of<CsiOperations>().all(),
                  [&](const auto& one) { return one.has_result() == ended; });
}

void prune_csi_results(Context& context) {
    auto ended = csi_operations(context, true);
    std::ranges::stable_sort(ended, std::greater{}, &schema::CsiOperation::modify_index);
    for (std::size_t i = 0; i < ended.size(); ++i) {
        if (i >= csi_operations_max ||
            saturating_add(ended[i]->modify_time(), csi_result_lifetime.count()) < context.wall_ns)
            context.write.erase<CsiOperations>(to_uuid(ended[i]->id()));
    }
}

Result<void> put_csi_volume(Context& context, const schema::CsiOperation& operation) {
    auto volume = std::make_shared<schema::CsiVolume>(operation.request().volume());
    const schema::CsiResult& result = operation.result();
    for (const schema::CsiExternalVolume& external : result.volumes()) {
        volume->set_capacity(external.capacity_bytes());
        if (operation.request().kind() != schema::CsiRequest::CREATE) continue;
        volume->set_external_id(external.external_id());
        *volume->mutable_context() = external.volume_context();
        *volume->mutable_topologies() = result.topologies();
    }
    if (result.needs_node_expansion()) volume->set_node_expansion_bytes(volume->capacity());
    if (volume->uid().empty()) {
        volume->set_uid(operation.id());
        volume->set_create_index(context.index());
        volume->set_create_time(context.wall_ns);
    }
    if (!find_namespace(context.tables(), volume->namespace_()))
        return fail(Errc::conflict, "the volume's namespace was deleted meanwhile");
    if (auto unique = check_external_id(context.view(), *volume); !unique) return unique;
    volume->set_modify_index(context.index());
    volume->set_modify_time(context.wall_ns);
    for (const auto& attachment : attachments_of(context.tables(), CsiVolumes::key(*volume))) {
        wake_csi_node(context, attachment->node_id());
        wake_csi_node(context, attachment->controller_id());
    }
    context.write.put<CsiVolumes>(std::move(volume));
    return {};
}

void erase_csi_volume(Context& context, const JobKey& key) {
    for (const auto& stored : copied(attachments_of(context.tables(), key))) {
        schema::CsiAttachment attachment = *stored;
        attachment.clear_claims();
        attachment.clear_state();
        put_attachment(context, std::move(attachment));
    }
    context.write.erase<CsiVolumes>(key);
}

Result<void> commit_csi_operation(Context& context, const schema::CsiOperation& operation) {
    const schema::CsiRequest& request = operation.request();
    switch (request.kind()) {
        case schema::CsiRequest::CREATE:
        case schema::CsiRequest::REGISTER:
        case schema::CsiRequest::EXPAND:
            return put_csi_volume(context, operation);
        case schema::CsiRequest::DELETE:
        case schema::CsiRequest::DEREGISTER:
            erase_csi_volume(context, CsiVolumes::key(request.volume()));
            return {};
        case schema::CsiRequest::DETACH:
            detach_by_force(context, request.volume(), to_uuid(request.node_id()));
            return {};
        default:
            return {};
    }
}

// A key may have been replaced since the leader checked it.
Result<void> check_sealing_keys(const Context& context, const schema::CsiVolume& volume) {
    for (const std::string& id : sealing_keys_of(volume)) {
        const auto key = context.find<RootKeys>(to_uuid(id));
        if (!key || key->state() != "active")
            return fail(Errc::overloaded,
                        "the active root key has changed" + std::string{seal_again_text});
    }
    return {};
}

}  // namespace

// The provider may hold an attachment that the state lacks, for example after a snapshot was
// restored.
void detach_by_force(Context& context, const schema::CsiVolume& volume, const Uuid& node) {
    const auto stored = context.find<CsiAttachments>({CsiVolumes::key(volume), node});
    schema::CsiAttachment attachment = stored ? *stored : schema::CsiAttachment{};
    if (attachment.state() == schema::CsiAttachment::DETACHED) {
        const schema::CsiInfo* const plugin =
            healthy_plugin(context.tables(), node, volume.plugin_id(), CsiRole::node);
        if (plugin == nullptr || !volume.needs_attach()) return;
        attachment.set_namespace_(volume.namespace_());
        attachment.set_volume_id(volume.id());
        attachment.set_node_id(node.raw());
        attachment.set_external_node_id(plugin->node_info().id());
        attachment.set_needs_attach(true);
    }
    revoke_claims(attachment);
    put_attachment(context, std::move(attachment));
}

Result<void> reseal_csi_volume(Context& context, schema::CsiVolume volume) {
    if (auto checked = check_sealing_keys(context, volume); !checked) return checked;
    const auto stored = context.find<CsiVolumes>(CsiVolumes::key(volume));
    if (!stored || stored->modify_index() != volume.modify_index())
        return fail(Errc::conflict, "a CSI volume has changed while its secrets were encrypted");
    context.put<CsiVolumes>(std::move(volume));
    return {};
}

Result<void> start_csi_operation(Context& context, schema::CsiOperation operation) {
    if (auto checked = check_id("an operation", operation.id()); !checked) return checked;
    if (auto checked = check_sealing_keys(context, operation.request().volume()); !checked)
        return checked;
    const auto controller = admit_csi_request(context.view(), *operation.mutable_request());
    if (!controller) return tl::unexpected{controller.error()};
    if (!controller->empty() && csi_operations(context, false).size() >= csi_operations_max)
        return fail(Errc::conflict, std::to_string(csi_operations_max) +
                                        " requests are waiting for CSI plugins; try again later");
    prune_csi_results(context);
    operation.set_controller_id(*controller);
    begin_fan_out(context.tables(), operation);
    operation.controller_id().empty() ? finish_csi_operation(context, std::move(operation), {})
                                      : put_csi_operation(context, std::move(operation));
    return {};
}

void finish_csi_operation(Context& context, schema::CsiOperation operation,
                          const schema::CsiResult& result) {
    wake_csi_node(context, operation.controller_id());
    auto whole = continue_fan_out(context.tables(), operation, result);
    if (!whole) return put_csi_operation(context, std::move(operation));
    operation.clear_fan_out();
    *operation.mutable_result() = std::move(*whole);
    if (operation.result().error().empty()) {
        if (const auto done = commit_csi_operation(context, operation); !done)
            operation.mutable_result()->set_error(done.error().message);
    }
    schema::CsiVolume& volume = *operation.mutable_request()->mutable_volume();
    context.touch_csi({CsiVolumes::key(volume), to_uuid(operation.request().node_id())});
    volume = schema::without_secrets(volume);
    operation.clear_controller_id();
    put_csi_operation(context, std::move(operation));
}

// While no controller is healthy, an operation stays with a node whose plugin may only be
// restarting. That node gives it up after a while.
void reassign_csi_operations(Context& context, const Uuid& node) {
    const Tables& tables = context.tables();
    for (const CsiOperations::Pointer& stored : csi_operations(context, false)) {
        const schema::CsiVolume& volume = stored->request().volume();
        if (stored->controller_id() != node.raw() ||
            healthy_plugin(tables, node, volume.plugin_id(), CsiRole::controller) != nullptr)
            continue;
        schema::CsiOperation operation = *stored;
        // Another topology's controller would answer for storage that it does not know.
        operation.set_controller_id(
            operation.has_fan_out() ? "" : choose_controller(tables, volume).node_id);
        if (!operation.controller_id().empty()) {
            put_csi_operation(context, std::move(operation));
        } else if (!serves_csi(tables, node)) {
            schema::CsiResult result;
            result.set_error(
                "the node of the controller plugin is down, and the outcome is unknown; send the "
                "request again");
            operation.clear_fan_out();
            finish_csi_operation(context, std::move(operation), result);
        }
    }
}

}  // namespace drover::state
