#include "engine/state/query/shown_csi.hpp"

#include <set>

namespace drover::state {
namespace {

using CsiInfos = google::protobuf::RepeatedPtrField<schema::CsiInfoPair>;

const char* claim_state_text(const schema::CsiAttachment& attachment,
                             const schema::CsiClaim& claim) {
    if (claim.state() == schema::CsiClaim::WAITING) return "waiting";
    if (claim.state() == schema::CsiClaim::RELEASED) return "detaching";
    if (claim.state() == schema::CsiClaim::ENDING) return "unmounting";
    return attachment.state() == schema::CsiAttachment::ATTACHED ? "held" : "attaching";
}

void add_claim_status(const schema::CsiAttachment& attachment, const schema::CsiClaim& claim,
                      schema::CsiVolume& volume) {
    schema::CsiClaimStatus& status = *volume.add_claims();
    status.set_alloc_id(claim.alloc_id());
    status.set_node_id(attachment.node_id());
    status.set_writes(claim.usage().writes());
    status.set_state(claim_state_text(attachment, claim));
    status.set_reason(schema::delay_of(attachment, claim));
    if (claim.state() == schema::CsiClaim::WAITING) return;
    volume.set_access_mode(claim.usage().access_mode());
    volume.set_attachment_mode(claim.usage().attachment_mode());
    status.writes() ? volume.set_current_writers(volume.current_writers() + 1)
                    : volume.set_current_readers(volume.current_readers() + 1);
}

// One node may run a plugin twice, as during an update. A healthy one is shown then.
class InfosByRole {
public:
    void add(const std::string& key, const schema::CsiInfo& info) {
        if (info.has_controller_info() && !controllers_[key].healthy())
            (controllers_[key] = info).clear_node_info();
        if (info.has_node_info() && !nodes_[key].healthy())
            (nodes_[key] = info).clear_controller_info();
    }
    [[nodiscard]] CsiInfos controllers() const { return listed(controllers_); }
    [[nodiscard]] CsiInfos nodes() const { return listed(nodes_); }

private:
    static CsiInfos listed(const std::map<std::string, schema::CsiInfo>& infos) {
        CsiInfos list;
        for (const auto& [key, info] : infos) {
            schema::CsiInfoPair& pair = *list.Add();
            pair.set_key(key);
            *pair.mutable_value() = info;
        }
        return list;
    }

    std::map<std::string, schema::CsiInfo> controllers_, nodes_;
};

}  // namespace

void add_claims(const schema::CsiAttachment& attachment, schema::CsiVolume& volume) {
    for (const schema::CsiClaim& claim : attachment.claims())
        add_claim_status(attachment, claim, volume);
}

schema::CsiVolume shown_volume(const StateView& view, const CsiPluginSummaries& plugins,
                               const schema::CsiVolume& stored) {
    schema::CsiVolume volume = schema::without_secrets(stored);
    for (const auto& attachment : attachments_of(view.tables(), CsiVolumes::key(stored)))
        add_claims(*attachment, volume);
    const auto found = plugins.find(volume.plugin_id());
    if (found == plugins.end()) return volume;
    const schema::CsiPlugin& plugin = found->second.plugin;
    volume.set_provider(plugin.provider());
    volume.set_provider_version(plugin.version());
    volume.set_controller_required(plugin.controller_required() || volume.needs_attach());
    volume.set_controllers_healthy(plugin.controllers_healthy());
    volume.set_controllers_expected(plugin.controllers_expected());
    volume.set_nodes_healthy(plugin.nodes_healthy());
    volume.set_nodes_expected(plugin.nodes_expected());
    volume.set_schedulable(plugin.nodes_healthy() > 0 &&
                           (!volume.needs_attach() || plugin.controllers_healthy() > 0));
    return volume;
}

schema::CsiPlugin shown_plugin(const StateView& view, schema::CsiPlugin plugin) {
    InfosByRole infos;
    for (const auto& node : view.tables().of<CsiNodes>().all()) {
        const Uuid id = to_uuid(node->id());
        for (const schema::CsiInfo& info : node->plugins()) {
            if (info.plugin_id() == plugin.id() && serves_csi(view.tables(), id))
                infos.add(id.text(), info);
        }
    }
    *plugin.mutable_controllers() = infos.controllers();
    *plugin.mutable_nodes() = infos.nodes();
    return plugin;
}

void show_csi_operation(const StateView& view, const schema::CsiOperation& operation,
                        schema::CsiObjects& out) {
    (*out.mutable_operation() = operation).clear_request();
    const auto volume = view.find<CsiVolumes>(CsiVolumes::key(operation.request().volume()));
    if (volume && operation.has_result())
        *out.add_volumes() = shown_volume(view, csi_plugins(view), *volume);
}

void add_csi_plugins(const StateView& view, schema::Node& node) {
    InfosByRole infos;
    if (const auto row = view.find<CsiNodes>(to_uuid(node.id()))) {
        for (const schema::CsiInfo& info : row->plugins()) infos.add(info.plugin_id(), info);
    }
    *node.mutable_csi_controller_plugins() = infos.controllers();
    *node.mutable_csi_node_plugins() = infos.nodes();
}

void add_csi_work(const StateView& view, const Uuid& node, schema::AllocationList& list) {
    const Tables& tables = view.tables();
    std::set<JobKey> volumes;
    const auto add = [&](const schema::CsiAttachment& attachment) {
        *list.mutable_csi()->add_attachments() = attachment;
        volumes.insert(CsiAttachments::key(attachment).first);
    };
    for (const auto& own : attachments_on(tables, node)) add(*own);
    for (const auto& other : attachments_assigned_to(tables, node)) {
        if (other->node_id() != node.raw()) add(*other);
    }
    for (const JobKey& key : volumes) {
        if (const auto volume = view.find<CsiVolumes>(key))
            *list.mutable_csi()->add_volumes() = *volume;
    }
    const auto row = view.find<CsiNodes>(node);
    if (!row) return;
    *list.mutable_csi()->mutable_plugins() = row->plugins();
    for (const auto& operation : tables.of<CsiOperations>().all()) {
        if (operation->controller_id() == row->id())
            *list.mutable_csi()->add_operations() = *operation;
    }
}

}  // namespace drover::state
