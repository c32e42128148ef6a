// The node attribute that reports a full disk. It is an attribute because servers of every release
// store attributes, and because the report must not change the eligibility that operators set.
#pragma once

#include <string_view>

#include "engine/schema/node.pb.h"
#include "engine/schema/objects/node_attributes.hpp"

namespace drover::schema {

inline constexpr std::string_view disk_problem_attribute = "unique.storage.problem";

// Returns an empty string if the node reports no disk problem.
[[nodiscard]] inline std::string_view disk_problem(const Node& node) {
    return attribute_of(node, disk_problem_attribute);
}

}  // namespace drover::schema
