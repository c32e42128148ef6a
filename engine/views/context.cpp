#include "engine/views/context.hpp"

#include <algorithm>

#include "engine/state/rules/names.hpp"

namespace drover::views {

Context::Context(const ViewRequest& request, state::QueryBudget& steps)
    : view{request.view},
      namespace_{request.namespace_},
      query{request.query.view()},
      caller{request.caller},
      acl{request.caller, request.query},
      zones{request.zones},
      budget{steps} {}

bool Context::may_list_jobs(std::string_view name) const {
    return !acl.is_limited() ||
           caller->permissions->allows(name, acl::NamespaceCapability::list_jobs);
}

bool Context::may_read_nodes() const {
    return !acl.is_limited() || caller->permissions->may_read(acl::Scope::node);
}

bool Context::may_read_all_jobs() const {
    return !acl.is_limited() ||
           std::ranges::all_of(state::all_namespaces(view.tables()),
                               [this](const auto& one) { return acl.may_read_jobs(one->name()); });
}

std::vector<state::JobKey> Context::named_jobs() const {
    std::vector<state::JobKey> keys;
    for (const auto& one : state::all_namespaces(view.tables())) {
        if (selects(one->name()) && acl.may_read_jobs(one->name()))
            keys.push_back({one->name(), query.job()});
    }
    return keys;
}

bool Context::charge(std::size_t rows) {
    constexpr std::uint64_t steps_per_row = 10;
    cost_ += rows;
    return budget.count(rows * steps_per_row);
}

}  // namespace drover::views
