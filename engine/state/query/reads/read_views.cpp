// The index of each view, and the changes that wake its blocking query. engine/views computes the
// views themselves, because they need the scheduler's rules.
#include <algorithm>
#include <array>

#include "engine/base/ensure.hpp"
#include "engine/base/strings.hpp"
#include "engine/schema/objects/declarations.hpp"
#include "engine/state/query/read.hpp"

namespace drover::state {
namespace {

// A test reads every view, so a misspelled name never reaches a release.
std::vector<Table> tables_shown_by(const schema::ViewQuery& view) {
    const std::string& names = schema::declaration_of(view).tables();
    if (names.empty()) return {Table::node_pools, Table::auth_methods, Table::binding_rules};
    if (schema::ViewQuery::Kind kind{}; schema::ViewQuery::Kind_Parse(names, &kind)) {
        schema::ViewQuery other;
        other.set_kind(kind);
        return tables_shown_by(other);
    }
    std::vector<Table> tables;
    for (const std::string_view name : split(names, ' ')) {
        const auto* const found = std::ranges::find(table_facts, name, &TableFacts::name);
        ENSURE(found != table_facts.end());
        tables.push_back(static_cast<Table>(found - table_facts.begin()));
    }
    return tables;
}

// Every view also depends on its caller's permissions.
std::vector<Table> tables_of_view(const ReadRequest& request) {
    std::vector<Table> tables = tables_shown_by(request.query.view());
    tables.insert(tables.end(),
                  {Table::acl_policies, Table::acl_roles, Table::acl_tokens, Table::namespaces});
    return tables;
}

void refuse_view(const ReadContext& context) {
    refuse(context.response, Errc::internal, "a view must be computed by views::answer");
}

constexpr std::array view_read_table{read_tables_of<tables_of_view>(Query::kView, refuse_view)};

}  // namespace

std::span<const Read> view_reads() { return view_read_table; }

}  // namespace drover::state
