// One question about the state, described once: its answer, the index of that answer, and what
// wakes whoever waits for another one. Each read_*.cpp has the reads of one subject; reads.cpp puts
// them together.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "engine/schema/request.pb.h"
#include "engine/state/query/filter.hpp"
#include "engine/state/query/job_stub.hpp"
#include "engine/state/query/sight.hpp"
#include "engine/state/view.hpp"
#include "engine/state/watch.hpp"

namespace drover::state {

using schema::Query;

struct Question {
    std::string_view namespace_;  // "*" in lists: all
    const Query& query;

    [[nodiscard]] JobKey job(const std::string& id) const {
        return JobKey{std::string{namespace_}, id};
    }
};

// A question that is being answered.
struct Asked : Question {
    const StateView& view;
    const Filter* filter;  // null: a list holds everything
    schema::Response& response;
    const acl::Caller* caller;  // null: nobody asks who it is
    QueryBudget& budget;        // once it is over, the response is discarded
    Sight sight{caller, query};

    // Whether the row belongs into the list: the caller may see it, and the filter matches.
    template <class Row>
    [[nodiscard]] bool passes(const Row& row) const;
};

// The index of an answer; and the table, where that is the table's, because there is a list of all
// of it, or nothing that has an index of its own.
struct IndexSource {
    std::uint64_t index{};
    std::optional<Table> table{};
};

struct Read {
    Query::KindCase kind;
    void (*answer)(const Asked& asked);
    IndexSource (*index)(const StateView& view, const Question& question);
    // What the question is about; the table of its index need not be named.
    std::vector<WatchKey> (*wakes)(const Question& question);
    // Of the rows, where the question lists a whole table: a filter speaks of these.
    const google::protobuf::Descriptor* (*listed)() = nullptr;
};

// ---- the reads, by subject

std::span<const Read> job_reads();
std::span<const Read> allocation_reads();
std::span<const Read> evaluation_reads();  // and deployments
std::span<const Read> node_reads();
std::span<const Read> name_reads();  // node pools and namespaces
std::span<const Read> scaling_reads();
std::span<const Read> cluster_reads();
std::span<const Read> acl_reads();
std::span<const Read> variable_reads();  // and root keys
std::span<const Read> service_reads();
std::span<const Read> event_reads();
std::span<const Read> search_reads();
std::span<const Read> status_reads();  // of jobs, for overviews

// ---- what many of them do

// An answer that says why there is none.
void refuse(schema::Response& response, Errc code, std::string message);

// An allocation with the messages that it is stored without.
[[nodiscard]] schema::Allocation shown(const PackedAllocation& body);

template <class Row>
bool Asked::passes(const Row& row) const {
    if (!budget.count(1) || !sight.sees(*row) || !budget.begin_row()) return false;
    if (filter == nullptr) return true;
    if constexpr (std::is_same_v<Row, AllocationPtr>) {
        return filter->matches(shown(row->body));
    } else if constexpr (std::is_same_v<Row, JobPtr>) {
        // A filter over the whole job would tell it letter by letter.
        if (sight.sees_inside(row->namespace_())) return filter->matches(*row);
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

// Of one object, or of its table where it does not exist: one can wait for it to appear.
[[nodiscard]] IndexSource of_row(const StateView& view, Table table, const auto& row) {
    if (row) return {row->modify_index()};
    return of_table(view, table);
}

[[nodiscard]] inline std::uint64_t modify_index(const AllocationPtr& row) {
    return row->body.modify_index();
}
[[nodiscard]] std::uint64_t modify_index(const auto& row) { return row->modify_index(); }

// Of what belongs to one object: other people's writes do not end a wait.
[[nodiscard]] IndexSource of_rows(const StateView& view, Table table, const auto& rows) {
    std::uint64_t index = 0;
    for (const auto& row : rows) index = std::max(index, modify_index(row));
    if (index != 0) return {index};
    return of_table(view, table);
}

// A whole table.
template <Table table>
IndexSource index_of_all(const StateView& view, const Question&) {
    return of_table(view, table);
}
template <Table table>
std::vector<WatchKey> any_of(const Question&) {
    return {watch_any(table)};
}
template <class Row>
const google::protobuf::Descriptor* rows_of() {
    return Row::descriptor();
}

// ---- one object, which the query names

// The key that stands in this field of the query.
template <Plain Kind, auto Named>
typename Kind::Key key_in(const Question& question) {
    const auto& text = (question.query.*Named)();
    if constexpr (std::is_same_v<typename Kind::Key, JobKey>) {
        return question.job(text);
    } else if constexpr (std::is_same_v<typename Kind::Key, Uuid>) {
        return to_uuid(text);
    } else {
        return text;
    }
}

// `Into` is the field of the response; `noun` is for whoever asks for what is not there.
template <Plain Kind, auto Named, auto Into, const char* noun>
constexpr Read read_one(Query::KindCase kind) {
    return {kind,
            [](const Asked& asked) {
                const auto row = asked.view.find<Kind>(key_in<Kind, Named>(asked));
                if (row)
                    *(asked.response.*Into)() = *row;
                else
                    refuse(asked.response, Errc::not_found, std::string{noun} + " not found");
            },
            [](const StateView& view, const Question& question) {
                return of_row(view, Kind::table, view.find<Kind>(key_in<Kind, Named>(question)));
            },
            [](const Question& question) -> std::vector<WatchKey> {
                return {watch_row(Kind::table, key_in<Kind, Named>(question))};
            }};
}

}  // namespace drover::state
