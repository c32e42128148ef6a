// Reads of variables, which stay encrypted here, and of root keys.
#include <array>

#include "engine/state/query/listing.hpp"
#include "engine/state/query/read.hpp"

namespace drover::state {
namespace {

// Hides the lock from non-management callers, because knowing a lock's ID is enough to use the
// lock.
schema::Variable shown_to(const ReadContext& context, const schema::Variable& row) {
    schema::Variable out = row;
    if (context.acl_filter.is_limited()) out.clear_lock();
    return out;
}

// Page tokens have the form "namespace.path".
void list_variables(const ReadContext& context) {
    const auto& table = context.view.tables().of<Variables>();
    const Query& query = context.query;
    std::optional<JobKey> token;
    if (const std::string& page_token = query.next_token(); !page_token.empty()) {
        const auto dot = page_token.find('.');
        token = JobKey{page_token.substr(0, dot),
                       dot == std::string::npos ? "" : page_token.substr(dot + 1)};
    }
    const JobKey low = context.job(query.prefix());
    const auto range = context.namespace_ == "*"
                           ? table.all()
                           : table.between(low, {low.namespace_, low.id + '\xff'});
    auto& out = *context.response.mutable_variables();
    PageCounter page{query};
    walk(table, range, token, query.reverse(), [&](const JobKey& key, const auto& row) {
        if (!key.id.starts_with(query.prefix()) || !context.acl_filter.sees(*row)) return true;
        schema::Variable stub = shown_to(context, *row);
        stub.clear_sealed();
        if (!context.budget.begin_row()) return false;
        if (context.filter != nullptr && !context.filter->matches(stub)) return true;
        if (page.full()) {
            context.response.set_next_token(key.namespace_ + '.' + key.id);
            return false;
        }
        page.count();
        *out.add_variables() = std::move(stub);
        return true;
    });
}

void show_variable(const ReadContext& context) {
    const auto row = context.view.find<Variables>(context.job(context.query.variable()));
    if (!row) return refuse(context.response, Errc::not_found, "variable not found");
    *context.response.mutable_variable() = shown_to(context, *row);
}

void list_root_keys(const ReadContext& context) {
    const bool is_server =
        context.caller != nullptr && context.caller->kind == acl::Caller::Kind::server;
    auto& out = *context.response.mutable_root_keys();
    for (const auto& row : context.view.tables().of<RootKeys>().all()) {
        schema::RootKey& key = *out.add_keys() = *row;
        if (!is_server) key.clear_material();
    }
}

constexpr std::array variable_read_table{
    read_tables<Table::variables>(Query::kListVariables, list_variables, rows_of<schema::Variable>),
    read_row<Variables, &Query::variable>(Query::kVariable, show_variable),
    read_tables<Table::root_keys>(Query::kListRootKeys, list_root_keys),
};

}  // namespace

std::span<const Read> variable_reads() { return variable_read_table; }

}  // namespace drover::state
