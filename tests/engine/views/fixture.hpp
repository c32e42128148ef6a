// Reads views of a test's state.
#pragma once

#include "engine/schema/objects/failure.hpp"
#include "engine/views/answer.hpp"
#include "engine/views/kinds.hpp"
#include "tests/engine/state/fixture.hpp"

namespace drover::views::testing {

using state::testing::World;
using Parameters = std::vector<std::pair<std::string, std::string>>;

// Returns the view, or the error's message as a JSON string.
inline Json read_view(const World& world, std::string_view name, const Parameters& parameters = {},
                      std::string_view namespace_ = "default",
                      const acl::Caller* caller = nullptr) {
    const auto parsed = parse_query(name, parameters);
    if (!parsed) return parsed.error().message;
    schema::Query query;
    *query.mutable_view() = *parsed;
    schema::Response response;
    answer({world.state.view(), namespace_, query, caller}, response);
    if (response.has_failure()) return response.failure().message();
    return schema::parse_json(response.view().json()).value();
}

inline std::vector<std::string> column(const Json& view, std::string_view list,
                                       std::string_view field) {
    std::vector<std::string> values;
    if (view.find(list) == nullptr) return {schema::print_json(view)};
    for (const Json& row : *view.find(list)->array()) values.push_back(*row.find(field)->text());
    return values;
}

}  // namespace drover::views::testing
