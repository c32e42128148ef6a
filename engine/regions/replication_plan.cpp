#include "engine/regions/replication_plan.hpp"

#include <algorithm>

#include "engine/base/quoted.hpp"
#include "engine/base/strings.hpp"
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

template <class Kind>
void add_to_list(ObjectList& list, const typename Kind::Key& key) {
    if (++list.count > kept_listed_max) return;
    list.first_names += (list.count > 1 ? ", " : "") + std::string{Kind::name} + "/";
    if constexpr (std::is_same_v<typename Kind::Key, Uuid>) {
        list.first_names += key.text().substr(0, 8);
    } else {
        list.first_names += key;
    }
}

std::string list_text(const std::string& verb, const ObjectList& list) {
    if (list.count == 0) return {};
    const std::string text = verb + " " + list.first_names;
    return list.count <= kept_listed_max
               ? text
               : text + " and " + std::to_string(list.count - kept_listed_max) + " more";
}

// An unused namespace or pool without settings holds nothing that an operator could miss.
template <class Row>
bool is_only_a_name(const Row& row) {
    if constexpr (std::is_same_v<Row, schema::Namespace> || std::is_same_v<Row, schema::NodePool>) {
        Row rest = row;
        rest.clear_name();
        rest.clear_create_index();
        rest.clear_modify_index();
        return rest.ByteSizeLong() == 0;
    }
    return false;
}

// Returns "node pool" for the table node_pools.
std::string noun_of_table(state::Table table) {
    std::string noun{state::table_facts.at(static_cast<std::size_t>(table)).name};
    std::ranges::replace(noun, '_', ' ');
    noun.pop_back();
    return noun;
}

bool has_gone_back(const schema::Region& replica, const schema::ReplicationUpdate& update) {
    // After a move the replica has no position to compare. The authority has then gone back if it
    // was restored after it had taken that role.
    if (!replica.has_source())
        return replica.authority().epoch() != 0 && !replica.accepts_any_state() &&
               update.restore_index() != 0 &&
               update.restore_index() >= update.region().modify_index();
    const schema::ReplicationSource& source = replica.source();
    const bool are_both_known = source.restore_index() != 0 && update.restore_index() != 0;
    return update.position() < source.position() || update.restore_index() > source.position() ||
           (are_both_known && update.restore_index() != source.restore_index());
}

class Planner {
public:
    explicit Planner(const state::StateView& view) : view_{view} {}

    template <class Kind>
    void remove_absent(const schema::TableKeys& present) {
        for (const auto& row : view_.tables().of<Kind>().all()) {
            const std::string key = state::key_bytes(Kind::key(*row));
            if (state::is_global_row(*row) && !std::ranges::binary_search(present.keys(), key) &&
                remove(Kind::table, key) && !is_only_a_name(*row))
                add_to_list<Kind>(plan_.removed, Kind::key(*row));
        }
    }

    template <class Kind>
    void put_if_changed(const typename Kind::Row& row) {
        const auto stored = view_.find<Kind>(Kind::key(row));
        if (stored && comparable(*stored) == comparable(row)) return;
        add_to_list<Kind>(stored ? plan_.changed : plan_.added, Kind::key(row));
        // The host may fail to encrypt a method's secret, which must not hold back earlier objects.
        if (Kind::table == state::Table::auth_methods) bytes_ = batch_bytes;
        state::add_global_row(*batch_for(row.ByteSizeLong()).mutable_rows(), row);
    }

    ReplicationPlan take() { return std::move(plan_); }

private:
    // Returns false if the object is in use.
    bool remove(state::Table table, const std::string& key) {
        if (!state::check_name_unused(view_.tables(), table, key)) {
            if (plan_.kept.size() < kept_listed_max)
                plan_.kept.push_back(noun_of_table(table) + " " + drover::quoted(key));
            return false;
        }
        auto& removals = *batch_for(key.size()).mutable_removals();
        const auto number = static_cast<std::uint32_t>(table);
        if (removals.empty() || removals.rbegin()->table() != number)
            removals.Add()->set_table(number);
        removals.rbegin()->add_keys(key);
        return true;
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
    state::for_each_global_kind([&]<class Kind>(Kind) {
        for (const schema::TableKeys& present : update.present()) {
            if (present.table() == static_cast<std::uint32_t>(Kind::table))
                planner.remove_absent<Kind>(present);
        }
    });
    state::for_each_global_kind([&]<class Kind>(Kind) {
        // A table of a later level must not hold back the others, such as a revoked token.
        if (Kind::since > std::max(view.feature_level(), state::regions_level)) return;
        for (const auto* row : state::global_rows_of<Kind>(update.rows()))
            planner.put_if_changed<Kind>(*row);
    });
    return planner.take();
}

std::string reason_to_hold(const schema::Region& replica, const schema::ReplicationUpdate& update,
                           const ReplicationPlan& plan) {
    const bool goes_back = has_gone_back(replica, update);
    const bool joins =
        !replica.has_source() && replica.authority().epoch() == 0 && !replica.accepts_any_state();
    if (!goes_back && !joins) return {};
    const std::string difference =
        joined({list_text("delete", plan.removed), list_text("change", plan.changed),
                goes_back ? list_text("add", plan.added) : ""},
               "; ", EmptyParts::skip);
    if (difference.empty()) return {};
    return std::string{goes_back ? "the authority was restored from a snapshot"
                                 : "this region has objects of its own"} +
           ", so replication is on hold. It would " + difference +
           ". Correct that in the authority, or accept it with `drover operator region "
           "set-authority -force " +
           replica.authority().region() + "` in region " + drover::quoted(replica.name());
}

}  // namespace drover::regions
