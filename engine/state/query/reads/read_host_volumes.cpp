// Reads of dynamic host volumes and their claims.
#include <array>

#include "engine/schema/objects/host_volumes.hpp"
#include "engine/schema/objects/statuses.hpp"
#include "engine/state/query/listing.hpp"
#include "engine/state/query/read.hpp"
#include "engine/state/rules/host_volumes.hpp"

namespace drover::state {
namespace {

bool is_empty_or(const std::string& wanted, const std::string& value) {
    return wanted.empty() || wanted == value;
}

// A prefix matches a volume's ID or its name.
void list_host_volumes(const ReadContext& context) {
    const schema::ListHostVolumes& only = context.query.list_host_volumes();
    const std::string& prefix = context.query.prefix();
    const auto wanted = [&](const HostVolumes::Pointer& row) {
        return !schema::has_failed(*row) && context.selects(row->namespace_()) &&
               is_empty_or(only.node_id(), row->node_id()) &&
               is_empty_or(only.node_pool(), row->node_pool()) &&
               (row->name().starts_with(prefix) || to_uuid(row->id()).text().starts_with(prefix)) &&
               context.passes(row);
    };
    Query page = context.query;
    page.clear_prefix();
    auto& out = *context.response.mutable_host_volumes();
    context.response.set_next_token(
        list_by_id(context.view.tables().of<HostVolumes>(), page, wanted,
                   [&](const auto& row) { *out.add_volumes() = *row; }));
}

void show_host_volume(const ReadContext& context) {
    const auto volume = context.view.find<HostVolumes>(to_uuid(context.query.host_volume()));
    if (!volume || volume->namespace_() != context.namespace_)
        return refuse(context.response, Errc::not_found, "volume not found");
    auto& out = *context.response.mutable_host_volumes();
    *out.add_volumes() = *volume;
    for (const AllocationPtr& user : users_of(context.view, *volume)) {
        if (!context.acl_filter.sees(*user)) continue;
        schema::Allocation& allocation = *out.add_users() = shown(user->body);
        allocation.mutable_job()->set_type(user->job->type());
    }
}

void list_volume_claims(const ReadContext& context) {
    const schema::ListHostVolumeClaims& only = context.query.list_volume_claims();
    const auto wanted = [&](const VolumeClaims::Pointer& row) {
        return context.selects(row->namespace_()) && is_empty_or(only.job_id(), row->job_id()) &&
               is_empty_or(only.task_group(), row->task_group_name()) &&
               is_empty_or(only.volume_name(), row->volume_name()) && context.passes(row);
    };
    context.copy_page(context.view.tables().of<VolumeClaims>(), wanted,
                      *context.response.mutable_host_volumes()->mutable_claims());
}

constexpr std::array host_volume_read_table{
    read_tables<Table::host_volumes>(Query::kListHostVolumes, list_host_volumes,
                                     rows_of<schema::HostVolume>),
    read_row<HostVolumes, &Query::host_volume>(Query::kHostVolume, show_host_volume),
    read_tables<Table::volume_claims>(Query::kListVolumeClaims, list_volume_claims,
                                      rows_of<schema::HostVolumeClaim>),
};

}  // namespace

std::span<const Read> host_volume_reads() { return host_volume_read_table; }

void add_dynamic_volumes(const StateView& view, const AclFilter& filter, schema::Node& node) {
    for (const auto& volume : volumes_on(view.tables(), to_uuid(node.id()))) {
        if (status_of(*volume) != schema::HostVolumeStatus::ready || !filter.sees(*volume) ||
            std::ranges::count(node.host_volumes(), volume->name(),
                               &schema::HostVolumeInfo::name) != 0)
            continue;
        schema::HostVolumeInfo& info = *node.add_host_volumes();
        info.set_name(volume->name());
        info.set_path(volume->host_path());
        info.set_id(to_uuid(volume->id()).text());
    }
}

}  // namespace drover::state
