// Judges the indexes, times and required fields of every stored object. See commit.hpp.
#include "engine/state/rows.hpp"
#include "sim/checks/decisions/commit.hpp"
#include "sim/model/access/messages.hpp"
#include "sim/model/access/required_fields.hpp"

namespace drover::sim {
namespace {

// The servers may change these fields silently.
std::string_view silent_fields(std::string_view table) {
    if (table == "nodes") return "last_alloc_update_index";
    if (table == "csi_nodes") return "work_index";
    if (table == "root_keys") return "material";
    if (table == "variables") return "key_id sealed";
    return table == "auth_methods" ? "config" : "";
}

template <class Row>
void check_stamps(const Commit& commit, std::string_view table, const Row* was, const Row& now) {
    const std::uint64_t index = commit.after.applied_index();
    const auto require = [&](bool holds, const char* violation) {
        commit.require("records", holds,
                       holds ? "" : model::access::id_of(now) + " in " + std::string{table},
                       violation);
    };
    if constexpr (requires { now.changed_index(); }) {
        require(now.changed_index() == index && now.modify_index() != 0,
                "changes without a new index");
    } else if constexpr (requires { now.modify_index(); }) {
        require(now.modify_index() == index ||
                    (was != nullptr && model::access::are_equal(*was, now, silent_fields(table))),
                "changes without a new modify index");
    }
    // The built-in namespace has always existed, and each rebalance has moves of its own.
    const bool is_built_in = table == "namespaces" && model::access::id_of(now) == "default" &&
                             !commit.entry.has_change_region();
    if (commit.entry.change_rebalance().kind() == schema::RebalanceChange::START) was = nullptr;
    if constexpr (requires { now.create_index(); })
        require(now.create_index() == (was != nullptr ? was->create_index()
                                       : is_built_in  ? 1
                                                      : index),
                "has a wrong create index");
    if constexpr (requires { now.create_time(); })
        require(was != nullptr || now.create_time() != 0, "has no create time");
    if constexpr (requires { now.modify_time(); })
        require(was != nullptr || now.modify_time() != 0, "has no modify time");
}

}  // namespace

// An earlier release may have left a field empty.
void check_fields(const Commit& commit, const google::protobuf::Message* was,
                  const google::protobuf::Message& now) {
    const std::string field = model::access::missing_field(now);
    if (field.empty() || (was != nullptr && !model::access::missing_field(*was).empty())) return;
    commit.require("records", false, now.GetDescriptor()->name() + " " + model::access::id_of(now),
                   "lacks its " + field);
}

void check_records(const Commit& commit) {
    state::for_each_plain_kind([&]<class Kind>(Kind) {
        if (Kind::name == state::JobVersions::name) return;  // they keep the stamps of their job
        commit.for_each_change<Kind>([&](const auto& was, const auto& now) {
            if (!now) return;
            check_stamps(commit, Kind::name, was.get(), *now);
            check_fields(commit, was.get(), *now);
        });
    });
}

}  // namespace drover::sim
