// What every view is computed from: the snapshot, the query, the caller's permissions and a budget.
#pragma once

#include "engine/schema/json_value.hpp"
#include "engine/schema/view.pb.h"
#include "engine/state/query/acl_filter.hpp"
#include "engine/state/query/query_budget.hpp"
#include "engine/views/answer.hpp"

namespace drover::views {

using Json = schema::JsonValue;

class Context {
public:
    Context(const ViewRequest& request, state::QueryBudget& steps);

    [[nodiscard]] bool selects(std::string_view name) const {
        return namespace_ == "*" || namespace_ == name;
    }
    [[nodiscard]] bool may_list_jobs(std::string_view name) const;
    [[nodiscard]] bool may_read_nodes() const;
    [[nodiscard]] bool may_read_all_jobs() const;
    // The keys of the jobs with the query's ID, in each selected namespace that the caller may
    // read.
    [[nodiscard]] std::vector<state::JobKey> named_jobs() const;

    // Charges a scan before it starts. Returns false if the view must stop, because the host will
    // restart it on the thread for slow queries or its caller has left.
    [[nodiscard]] bool charge(std::size_t rows);
    [[nodiscard]] std::uint64_t cost() const { return cost_; }

    const state::StateView& view;
    const std::string_view namespace_;
    const schema::ViewQuery& query;
    const acl::Caller* const caller;
    const state::AclFilter acl;
    const TimeZones* const zones;
    state::QueryBudget& budget;

private:
    std::uint64_t cost_ = 0;
};

}  // namespace drover::views
