// Keeps the JSON of a list row by row. The servers leave out the rows whose hashes the agent names,
// so a change of one row costs the work of one row and a copy of the text.
#pragma once

#include <functional>

#include "agent/api/http/list_cache.hpp"
#include "engine/schema/json/json_printer.hpp"
#include "engine/schema/request.pb.h"

namespace drover::agent {

struct RowPrinter {
    // Returns how many rows the response's body has.
    std::function<int(const schema::Response& response)> count;
    std::function<void(const schema::Response& response, int row, schema::JsonPrinter& out)> print;
};

// `known` may be null.
void name_known_rows(const CachedListPtr& known, schema::Query& query);

// Returns the whole list as a JSON array. `known` is what the query has named. The result is null
// if the response refers to a row that neither it nor `known` has.
[[nodiscard]] CachedListPtr merge_rows(const CachedListPtr& known, const schema::Response& response,
                                       const RowPrinter& printer);

}  // namespace drover::agent
