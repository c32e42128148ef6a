// See replication_plan.hpp.
#include "engine/regions/replication_plan.hpp"

#include <algorithm>

#include "engine/base/quoted.hpp"
#include "engine/state/rules/global_rows.hpp"
#include "engine/state/rules/names.hpp"

namespace drover::regions {
namespace {

constexpr std::size_t kept_listed_max = 10;

// Each region has its own indexes, and encrypts an auth method's secrets with its own key. The
// method's modify time shows whether its configuration has changed.
template <class Row>
std::string comparable(Row row) {
    row.clear_create_index();
    row.clear_modify_index();
    if constexpr (std::is_same_v<Row, schema::AclAuthMethod>) row.clear_config();
    return row.SerializeAsString();
}

class Planner {
public:
    explicit Planner(const state::StateView& view) : view_{view} {}

    template <class Kind>
    void remove_absent(const schema::TableKeys& present) {
        for (const auto& row : view_.tables().of<Kind>().all()) {
            const std::string key = state::key_bytes(Kind::key(*row));
            if (state::is_global_row(*row) && !std::ranges::binary_search(present.keys(), key))
                remove(Kind::table, key);
        }
    }

    template <class Kind>
    void put_if_changed(const typename Kind::Row& row, auto add) {
        const auto stored = view_.find<Kind>(Kind::key(row));
        if (stored && comparable(*stored) == comparable(row)) return;
        // The host may fail to encrypt a method's secret, which must not hold back earlier objects.
        if (Kind::table == state::Table::auth_methods) bytes_ = batch_bytes;
        *(batch_for(row.ByteSizeLong()).mutable_rows()->*add)() = row;
    }

    ReplicationPlan take() { return std::move(plan_); }

private:
    void remove(state::Table table, const std::string& key) {
        if (!state::check_name_unused(view_.tables(), table, key)) {
            const char* const kind =
                table == state::Table::namespaces ? "namespace " : "node pool ";
            if (plan_.kept.size() < kept_listed_max)
                plan_.kept.push_back(kind + drover::quoted(key));
            return;
        }
        auto& removals = *batch_for(key.size()).mutable_removals();
        const auto number = static_cast<std::uint32_t>(table);
        if (removals.empty() || removals.rbegin()->table() != number)
            removals.Add()->set_table(number);
        removals.rbegin()->add_keys(key);
    }

    schema::RegionChange& batch_for(std::size_t bytes) {
        if (bytes_ >= batch_bytes) {
            plan_.batches.emplace_back();
            bytes_ = 0;
        }
        bytes_ += bytes;
        return plan_.batches.back();
    }

    const state::StateView& view_;
    ReplicationPlan plan_;
    std::size_t bytes_{batch_bytes};  // of the last batch
};

}  // namespace

ReplicationPlan plan_replication(const state::StateView& view,
                                 const schema::ReplicationUpdate& update) {
    Planner planner{view};
    state::for_each_global_kind([&]<class Kind>(Kind, auto, auto) {
        for (const schema::TableKeys& present : update.present()) {
            if (present.table() == static_cast<std::uint32_t>(Kind::table))
                planner.remove_absent<Kind>(present);
        }
    });
    state::for_each_global_kind([&]<class Kind>(Kind, auto list, auto add) {
        for (const auto& row : (update.rows().*list)()) planner.put_if_changed<Kind>(row, add);
    });
    return planner.take();
}

}  // namespace drover::regions
