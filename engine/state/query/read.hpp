// Describes one kind of read query: how to answer it, how to compute its index, and which changes
// wake a blocking query. Each read_*.cpp defines the reads of one subject, and reads.cpp combines
// them.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "engine/schema/request.pb.h"
#include "engine/state/query/acl_filter.hpp"
#include "engine/state/query/filter.hpp"
#include "engine/state/query/job_stub.hpp"
#include "engine/state/query/listing.hpp"
#include "engine/state/view.hpp"
#include "engine/state/watch.hpp"

namespace drover::state {

using schema::Query;

struct ReadRequest {
    std::string_view namespace_;  // in lists, "*" means all namespaces
    const Query& query;

    [[nodiscard]] JobKey job(const std::string& id) const {
        return JobKey{std::string{namespace_}, id};
    }
    [[nodiscard]] bool selects(std::string_view name) const {
        return namespace_ == "*" || namespace_ == name;
    }
};

// A query together with everything needed to answer it.
struct ReadContext : ReadRequest {
    const StateView& view;
    const Filter* filter;  // null if the query has no filter
    schema::Response& response;
    const acl::Caller* caller;  // null if no ACL filtering applies
    QueryBudget& budget;        // if exhausted, the response is discarded
    AclFilter acl_filter{caller, query};

    // Whether the row belongs in the list: the caller may see it, and the filter matches.
    template <class Row>
    [[nodiscard]] bool passes(const Row& row) const;

    // Copies one page of the `wanted` rows to `out`, in the order of their IDs.
    void copy_page(const auto& rows, auto wanted, auto& out) const {
        response.set_next_token(
            list_by_id(rows, query, wanted, [&out](const auto& row) { *out.Add() = *row; }));
    }
    // Calls `add` for one page of the rows that pass, in the order of their names.
    void list_names(const auto& rows, auto add) const {
        response.set_next_token(
            list_by_name(rows, query, [this](const auto& row) { return this->passes(row); }, add));
    }
};

// The index of a response. `table` is set if the index is a whole table's, because the query
// matched no row.
struct IndexSource {
    std::uint64_t index{};
    std::optional<Table> table{};
};

struct Read {
    Query::KindCase kind;
    void (*answer)(const ReadContext& context);
    IndexSource (*index)(const StateView& view, const ReadRequest& question);
    // Returns the keys that a blocking query watches. IndexSource::table is watched automatically.
    std::vector<WatchKey> (*wakes)(const ReadRequest& question);
    // For a list query, returns the row type against which filters are checked.
    const google::protobuf::Descriptor* (*listed)() = nullptr;
};

// ---- the reads, by subject

// These read across subjects.
[[nodiscard]] std::span<const Read> event_reads();
[[nodiscard]] std::span<const Read> search_reads();
[[nodiscard]] std::span<const Read> status_reads();
[[nodiscard]] std::span<const Read> view_reads();

#define DROVER_DECLARE(subject) [[nodiscard]] std::span<const Read> subject##_reads();
DROVER_SUBJECTS(DROVER_DECLARE)
#undef DROVER_DECLARE

#define DROVER_NAME(subject) subject##_reads,
inline constexpr std::array reads_by_subject{DROVER_SUBJECTS(DROVER_NAME) event_reads, search_reads,
                                             status_reads, view_reads};
#undef DROVER_NAME

// ---- shared helpers

// Sets an error on the response.
void refuse(schema::Response& response, Errc code, std::string message);

// Lists the ready dynamic volumes beside those of the node's configuration.
void add_dynamic_volumes(const StateView& view, const AclFilter& filter, schema::Node& node);
// Unpacks an allocation and adds the display fields that are not stored.
[[nodiscard]] schema::Allocation shown(const PackedAllocation& body);

template <class Row>
bool ReadContext::passes(const Row& row) const {
    if (!budget.count(1) || !acl_filter.sees(*row) || !budget.begin_row()) return false;
    if (filter == nullptr) return true;
    if constexpr (std::is_same_v<Row, AllocationPtr>) {
        return filter->matches(shown(row->body));
    } else if constexpr (std::is_same_v<Row, JobPtr>) {
        // A caller who may only list jobs is filtered on the stub, or a filter could reveal the
        // whole job character by character.
        if (acl_filter.may_read_jobs(row->namespace_())) return filter->matches(*row);
        schema::Job stub;
        copy_job(*row, query, stub);
        return filter->matches(stub);
    } else {
        return filter->matches(*row);
    }
}

[[nodiscard]] inline IndexSource of_table(const StateView& view, Table table) {
    return {view.table_index(table), table};
}

// Returns the row's index, or its table's if the row does not exist, so that a blocking query can
// wait for it to appear.
[[nodiscard]] IndexSource of_row(const StateView& view, Table table, const auto& row) {
    if (row) return {row->modify_index()};
    return of_table(view, table);
}

[[nodiscard]] inline std::uint64_t modify_index(const AllocationPtr& row) {
    return row->body.modify_index();
}
[[nodiscard]] std::uint64_t modify_index(const auto& row) { return row->modify_index(); }

// Returns the highest index of one object's rows, so that unrelated writes do not end a blocking
// query.
[[nodiscard]] IndexSource of_rows(const StateView& view, Table table, const auto& rows) {
    std::uint64_t index = 0;
    for (const auto& row : rows) index = std::max(index, modify_index(row));
    if (index != 0) return {index};
    return of_table(view, table);
}

template <class Row>
const google::protobuf::Descriptor* rows_of() {
    return Row::descriptor();
}

// ---- reads of whole tables

// The answer may change with any row of these tables.
template <Table... tables>
constexpr Read read_tables(Query::KindCase kind, void (*answer)(const ReadContext&),
                           const google::protobuf::Descriptor* (*listed)() = nullptr) {
    return {kind, answer,
            [](const StateView& view, const ReadRequest&) -> IndexSource {
                return {std::max({view.table_index(tables)...})};
            },
            [](const ReadRequest&) -> std::vector<WatchKey> { return {watch_any(tables)...}; },
            listed};
}

// The same for the tables that `tables_for` returns for the request.
template <std::vector<Table> (*tables_for)(const ReadRequest&)>
constexpr Read read_tables_of(Query::KindCase kind, void (*answer)(const ReadContext&)) {
    return {kind, answer,
            [](const StateView& view, const ReadRequest& question) {
                IndexSource source;
                for (const Table table : tables_for(question))
                    source.index = std::max(source.index, view.table_index(table));
                return source;
            },
            [](const ReadRequest& question) {
                std::vector<WatchKey> keys;
                for (const Table table : tables_for(question)) keys.push_back(watch_any(table));
                return keys;
            }};
}

// ---- reads of a single object

// Returns the row key stored in the query's field `Named`.
template <Plain Kind, auto Named>
typename Kind::Key key_in(const ReadRequest& question) {
    const auto& text = (question.query.*Named)();
    if constexpr (std::is_same_v<typename Kind::Key, JobKey>) {
        return question.job(text);
    } else if constexpr (std::is_same_v<typename Kind::Key, Uuid>) {
        return to_uuid(text);
    } else {
        return text;
    }
}

// The answer changes only with the row that the query's field `Named` names.
template <Plain Kind, auto Named>
constexpr Read read_row(Query::KindCase kind, void (*answer)(const ReadContext&)) {
    return {kind, answer,
            [](const StateView& view, const ReadRequest& question) {
                return of_row(view, Kind::table, view.find<Kind>(key_in<Kind, Named>(question)));
            },
            [](const ReadRequest& question) -> std::vector<WatchKey> {
                return {watch_row(Kind::table, key_in<Kind, Named>(question))};
            }};
}

// `Into` selects the response field. `noun` names the object in the "not found" error.
template <Plain Kind, auto Named, auto Into, const char* noun>
constexpr Read read_one(Query::KindCase kind) {
    return read_row<Kind, Named>(kind, [](const ReadContext& context) {
        const auto row = context.view.find<Kind>(key_in<Kind, Named>(context));
        if (!row)
            return refuse(context.response, Errc::not_found, std::string{noun} + " not found");
        *(context.response.*Into)() = *row;
    });
}

}  // namespace drover::state
