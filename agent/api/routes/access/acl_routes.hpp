// What the routes of ACL policies, roles and tokens share.
#pragma once

#include "agent/api/routes/routes.hpp"

namespace drover::agent {

// Converts the policies, roles or tokens of one response to list stubs.
template <class Rows, class Shape>
[[nodiscard]] schema::JsonValue::Array acl_stubs(const Rows& rows, Shape shape) {
    schema::JsonValue::Array stubs;
    for (const auto& row : rows) stubs.push_back(shape(row));
    return stubs;
}

}  // namespace drover::agent
