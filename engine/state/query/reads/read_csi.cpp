// Reads of CSI volumes, plugins and operations.
#include <array>

#include "engine/state/query/listing.hpp"
#include "engine/state/query/read.hpp"
#include "engine/state/query/shown_csi.hpp"

namespace drover::state {
namespace {

void add_csi_allocation(const ReadContext& context, const AllocationPtr& row) {
    if (!row || !context.acl_filter.sees(*row)) return;
    schema::Allocation& allocation = *context.response.mutable_csi()->add_allocations() =
        shown(row->body);
    allocation.mutable_job()->set_type(row->job->type());
}

// A filter sees the volume without its secrets.
void list_csi_volumes(const ReadContext& context) {
    const schema::ListCsiVolumes& only = context.query.list_csi_volumes();
    const CsiPluginSummaries plugins = csi_plugins(context.view);
    schema::CsiVolume current;
    const auto wanted = [&](const CsiVolumes::Pointer& row) {
        if (!only.plugin_id().empty() && only.plugin_id() != row->plugin_id()) return false;
        if (!only.node_id().empty() &&
            !context.view.find<CsiAttachments>({CsiVolumes::key(*row), to_uuid(only.node_id())}))
            return false;
        (current = shown_volume(context.view, plugins, *row)).clear_claims();
        current.clear_context();
        current.clear_parameters();
        return context.passes(&current);
    };
    auto& out = *context.response.mutable_csi();
    context.response.set_next_token(
        list_of_jobs<CsiVolumes>(context.view, context.namespace_, context.query, wanted,
                                 [&](const auto&, const auto&) { *out.add_volumes() = current; }));
}

void show_csi_volume(const ReadContext& context) {
    const auto stored = context.view.find<CsiVolumes>(context.job(context.query.csi_volume()));
    if (!stored) return refuse(context.response, Errc::not_found, "volume not found");
    const auto& volume = *context.response.mutable_csi()->add_volumes() =
        shown_volume(context.view, csi_plugins(context.view), *stored);
    for (const schema::CsiClaimStatus& claim : volume.claims())
        add_csi_allocation(context, context.view.allocation(to_uuid(claim.alloc_id())));
}

void list_csi_plugins(const ReadContext& context) {
    struct Named {
        schema::CsiPlugin plugin;
        [[nodiscard]] const std::string& name() const { return plugin.id(); }
    };
    std::vector<std::unique_ptr<Named>> rows;
    for (const auto& [id, summary] : csi_plugins(context.view))
        rows.push_back(std::make_unique<Named>(Named{summary.plugin}));
    auto& out = *context.response.mutable_csi();
    context.response.set_next_token(list_by_name(
        rows, context.query, [&](const auto& row) { return context.passes(&row->plugin); },
        [&](const auto& row) { *out.add_plugins() = row->plugin; }));
}

void show_csi_plugin(const ReadContext& context) {
    const CsiPluginSummaries plugins = csi_plugins(context.view);
    const auto found = plugins.find(context.query.csi_plugin());
    if (found == plugins.end())
        return refuse(context.response, Errc::not_found, "plugin not found");
    *context.response.mutable_csi()->add_plugins() =
        shown_plugin(context.view, found->second.plugin);
    for (const AllocationPtr& row : found->second.allocations) add_csi_allocation(context, row);
}

void read_csi_operation(const ReadContext& context) {
    const auto operation = context.view.find<CsiOperations>(to_uuid(context.query.csi_operation()));
    if (!operation)
        return refuse(context.response, Errc::not_found, "the result is no longer kept");
    show_csi_operation(context.view, *operation, *context.response.mutable_csi());
}

constexpr Read read_csi(Query::KindCase kind, void (*answer)(const ReadContext&),
                        const google::protobuf::Descriptor* (*listed)() = nullptr) {
    return read_tables<Table::csi_volumes, Table::csi_attachments, Table::csi_nodes>(kind, answer,
                                                                                     listed);
}

constexpr std::array csi_read_table{
    read_csi(Query::kListCsiVolumes, list_csi_volumes, rows_of<schema::CsiVolume>),
    read_csi(Query::kCsiVolume, show_csi_volume),
    read_csi(Query::kListCsiPlugins, list_csi_plugins, rows_of<schema::CsiPlugin>),
    read_csi(Query::kCsiPlugin, show_csi_plugin),
    read_row<CsiOperations, &Query::csi_operation>(Query::kCsiOperation, read_csi_operation),
};

}  // namespace

std::span<const Read> csi_reads() { return csi_read_table; }

}  // namespace drover::state
