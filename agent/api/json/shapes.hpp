// The JSON shapes that differ from the stored objects: list stubs, responses of writes, and the
// legacy fields that clients of Nomad up to 1.1 read.
#pragma once

#include <string>

#include "engine/schema/json.hpp"
#include "engine/schema/json_value.hpp"
#include "engine/schema/request.pb.h"

namespace drover::agent {

// Converts each row with `shape`.
template <class Rows, class Shape>
[[nodiscard]] schema::JsonValue::Array json_list(const Rows& rows, Shape shape) {
    schema::JsonValue::Array list;
    for (const auto& row : rows) list.emplace_back(shape(row));
    return list;
}
// Converts each row with the schema's codec.
template <class Rows>
[[nodiscard]] schema::JsonValue::Array json_list(const Rows& rows) {
    return json_list(rows, [](const auto& row) { return schema::to_json_value(row); });
}
// Go prints a list that nothing was added to as null.
[[nodiscard]] schema::JsonValue null_if_empty(schema::JsonValue::Array list);

[[nodiscard]] schema::JsonValue node_stub(const schema::Node& node, bool resources, bool os);
// Whole objects, with legacy fields and what only the API adds.
[[nodiscard]] schema::JsonValue stored_job_json(const schema::Job& job);
[[nodiscard]] std::string stored_job_text(const schema::Job& job);
[[nodiscard]] schema::JsonValue whole_allocation(const schema::Allocation& allocation,
                                                 const schema::Job* job);
[[nodiscard]] schema::JsonValue whole_node(const schema::Node& node);

// The answer to whatever stored a job or had it evaluated.
[[nodiscard]] schema::JsonValue job_written(const schema::Response& response);

// Index, LastContact and KnownLeader, as Nomad's responses embed them.
void add_query_meta(schema::JsonValue& object, const schema::Response& response);

// The UUID text of a raw id field; empty for an empty one.
[[nodiscard]] std::string id_text(const std::string& raw);

}  // namespace drover::agent
