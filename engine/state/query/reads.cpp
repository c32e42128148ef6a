// See query.hpp and read.hpp.
#include <algorithm>
#include <map>

#include "engine/schema/objects/placement_scores.hpp"
#include "engine/schema/objects/task_events.hpp"
#include "engine/state/features.hpp"
#include "engine/state/query/query.hpp"
#include "engine/state/query/read.hpp"
#include "engine/state/query/shown_csi.hpp"

namespace drover::state {

namespace {

// Returns null for queries that the server answers itself, without the replicated state.
const Read* find_read(const Query& query) {
    static const auto all = [] {
        std::map<Query::KindCase, const Read*> by_kind;
        for (const auto reads : reads_by_subject) {
            for (const Read& read : reads()) by_kind.emplace(read.kind, &read);
        }
        return by_kind;
    }();
    const auto found = all.find(query.kind_case());
    return found == all.end() ? nullptr : found->second;
}

IndexSource index_of(const StateView& view, const ReadRequest& question) {
    const Read* const read = find_read(question.query);
    if (read != nullptr) return read->index(view, question);
    return {std::max<std::uint64_t>(view.applied_index(), 1)};
}

// Whether the caller's cached list is current. Every change raises a list's index, except for a
// snapshot restore below feature level 2.
bool is_known(const StateView& view, const Query& query, std::uint64_t index) {
    return query.known_index() != 0 && query.known_index() == index && is_list(query) &&
           view.feature_level() >= reindexing_level;
}

// Parses the query's filter. Returns nullopt if the query has no filter.
Result<std::optional<Filter>> filter_of(const Read& read, const Query& query, QueryBudget& budget) {
    if (query.filter().empty()) return std::nullopt;
    if (read.listed == nullptr) {
        return fail(Errc::unsupported,
                    "filter expressions are for lists of jobs, nodes, allocations, evaluations, "
                    "deployments, node pools, namespaces and services: leave `filter` out");
    }
    auto filter = Filter::parse(query.filter(), *read.listed(), budget);
    if (!filter) return tl::unexpected{filter.error()};
    return std::move(*filter);
}

// A node's secret would let a caller impersonate the node.
void hide_node_secrets(schema::Response& response) {
    if (response.has_node()) response.mutable_node()->clear_secret_id();
    if (!response.has_nodes()) return;
    for (schema::Node& node : *response.mutable_nodes()->mutable_nodes()) node.clear_secret_id();
}

}  // namespace

void refuse(schema::Response& response, Errc code, std::string message) {
    response.mutable_failure()->set_code(static_cast<std::uint32_t>(code));
    response.mutable_failure()->set_message(std::move(message));
}

schema::Allocation shown(const PackedAllocation& body) {
    schema::Allocation whole = body.unpack();
    if (whole.has_metrics()) schema::show_scores(*whole.mutable_metrics());
    schema::show_task_events(whole);
    return whole;
}

bool is_list(const Query& query) {
    const Read* const read = find_read(query);
    return read != nullptr && read->listed != nullptr;
}

void query(const StateView& view, std::string_view namespace_, const Query& query,
           schema::Response& response, const acl::Caller* caller, QueryBudget* budget) {
    QueryBudget usual;
    if (budget == nullptr) budget = &usual;
    response.set_index(watch_index(view, namespace_, query));
    // A filtered list is never reported as unchanged: permissions can change without its index.
    response.set_filtered(AclFilter{caller, query}.is_limited());
    if (!response.filtered() && is_known(view, query, response.index()))
        return response.set_unchanged(true);
    const Read* const read = find_read(query);
    if (read == nullptr) {
        return refuse(response, Errc::unsupported,
                      "this is not a question about the replicated state");
    }
    const auto filter = filter_of(*read, query, *budget);
    if (!filter) return refuse(response, filter.error().code, filter.error().message);
    // A filtered list is built in one pass, because a continuation token could name a hidden row.
    std::optional<Query> in_one_turn;
    if (response.filtered() && query.turn_size() != 0) in_one_turn.emplace(query).clear_turn_size();
    read->answer({{namespace_, in_one_turn ? *in_one_turn : query},
                  view,
                  *filter ? &**filter : nullptr,
                  response,
                  caller,
                  *budget});
    if (budget->is_over()) {
        response.clear_body();
        response.clear_next_token();
        response.clear_rows();
        Error error = budget->error();
        return refuse(response, error.code, std::move(error.message));
    }
    if (response.has_node()) add_dynamic_volumes(view, {caller, query}, *response.mutable_node());
    if (response.has_node()) add_csi_plugins(view, *response.mutable_node());
    // The server's own host needs the node secrets to authenticate nodes.
    if (caller != nullptr && caller->kind != acl::Caller::Kind::unchecked &&
        caller->kind != acl::Caller::Kind::server)
        hide_node_secrets(response);
}

std::uint64_t watch_index(const StateView& view, std::string_view namespace_, const Query& query) {
    return index_of(view, {namespace_, query}).index;
}

std::vector<WatchKey> watch_keys(std::string_view namespace_, const Query& query) {
    const Read* const read = find_read(query);
    return read == nullptr ? std::vector<WatchKey>{} : read->wakes({namespace_, query});
}

std::vector<WatchKey> watch_keys(const StateView& view, std::string_view namespace_,
                                 const Query& query) {
    std::vector<WatchKey> keys = watch_keys(namespace_, query);
    const auto table = index_of(view, {namespace_, query}).table;
    if (table && std::ranges::find(keys, watch_any(*table)) == keys.end()) {
        keys.push_back(watch_any(*table));
    }
    return keys;
}

}  // namespace drover::state
