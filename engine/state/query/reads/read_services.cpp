// Reads of the service catalog: service names, and the instances of a service, job or allocation.
#include <array>
#include <map>
#include <set>

#include "engine/state/query/listing.hpp"
#include "engine/state/query/read.hpp"
#include "engine/state/rules/catalog.hpp"

namespace drover::state {
namespace {

void list_service_names(const ReadContext& context) {
    const auto& table = context.view.tables().of<Services>();
    const JobKey low = context.job(context.query.prefix());
    const auto range = context.namespace_ == "*"
                           ? table.all()
                           : table.between({low, ""}, {{low.namespace_, low.id + '\xff'}, ""});
    std::map<JobKey, std::set<std::string_view>> tags;
    for (const auto& row : range) {
        if (!row->service_name().starts_with(low.id) || !context.passes(row)) continue;
        tags[{row->namespace_(), row->service_name()}].insert(row->tags().begin(),
                                                              row->tags().end());
    }
    auto& spaces = *context.response.mutable_service_names()->mutable_namespaces();
    for (const auto& [service, own] : tags) {
        if (spaces.empty() || spaces.rbegin()->namespace_() != service.namespace_) {
            spaces.Add()->set_namespace_(service.namespace_);
        }
        schema::ServiceName& named = *spaces.rbegin()->add_services();
        named.set_service_name(service.id);
        for (const std::string_view tag : own) named.add_tags(std::string{tag});
    }
}

// Page tokens have the form "namespace.id".
void list_instances(const ReadContext& context) {
    const Query& query = context.query;
    const JobKey service = context.job(query.service());
    std::optional<InstanceKey> token;
    if (const std::string& page_token = query.next_token(); !page_token.empty()) {
        token = InstanceKey{service, page_token.substr(page_token.find('.') + 1)};
    }
    auto& out = *context.response.mutable_services();
    PageCounter page{query};
    walk(context.view.tables().of<Services>(), instances_of(context.view.tables(), service), token,
         query.reverse(), [&](const InstanceKey& key, const auto& row) {
             if (!context.passes(row)) return true;
             if (page.full()) {
                 context.response.set_next_token(service.namespace_ + '.' + key.id);
                 return false;
             }
             page.count();
             *out.add_instances() = *row;
             return true;
         });
}

// The settings table's index is included because a restore raises it, while restored rows may have
// lower indexes.
IndexSource index_of_service(const StateView& view, const ReadRequest& question) {
    const auto rows = instances_of(view.tables(), question.job(question.query.service()));
    const std::uint64_t restored = view.table_index(Table::settings);
    if (rows.empty())
        return {std::max(view.table_index(Table::services), restored), Table::services};
    std::uint64_t index = restored;
    for (const auto& row : rows) index = std::max(index, row->changed_index());
    return {index};
}

void add_instances_of(const ReadContext& context, const Uuid& allocation) {
    for (const Services::Pointer& row : instances_of(context.view.tables(), allocation)) {
        if (context.acl_filter.sees(*row))
            *context.response.mutable_services()->add_instances() = *row;
    }
}

void list_instances_of_job(const ReadContext& context) {
    const JobKey key = context.job(context.query.job_services());
    if (!context.view.job(key)) return refuse(context.response, Errc::not_found, "job not found");
    context.response.mutable_services();
    for (const AllocationPtr& row : context.view.allocations_of(key))
        add_instances_of(context, row->id);
}

void list_instances_of_allocation(const ReadContext& context) {
    const Uuid id = to_uuid(context.query.allocation_services());
    if (!context.view.allocation(id)) {
        return refuse(context.response, Errc::not_found, "allocation not found");
    }
    context.response.mutable_services();
    add_instances_of(context, id);
}

constexpr std::array service_read_table{
    read_tables<Table::services>(Query::kListServices, list_service_names,
                                 rows_of<schema::ServiceRegistration>),
    Read{Query::kService, list_instances, index_of_service,
         [](const ReadRequest& question) -> std::vector<WatchKey> {
             return {watch_row(Table::services, question.job(question.query.service())),
                     watch_any(Table::settings)};
         },
         rows_of<schema::ServiceRegistration>},
    // These responses also change when the owning job or allocation is created or deleted.
    read_tables<Table::services, Table::jobs>(Query::kJobServices, list_instances_of_job),
    read_tables<Table::services, Table::allocations>(Query::kAllocationServices,
                                                     list_instances_of_allocation),
};

}  // namespace

std::span<const Read> service_reads() { return service_read_table; }

}  // namespace drover::state
