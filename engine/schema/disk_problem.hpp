// The attribute with which a node says that its disk is full. It is an attribute because servers of
// every release store those, and because it must not touch the eligibility that operators set.
#pragma once

#include <string_view>

#include "engine/schema/node.pb.h"

namespace drover::schema {

inline constexpr std::string_view disk_problem_attribute = "unique.storage.problem";

// Empty if the node reports none.
[[nodiscard]] inline std::string_view disk_problem(const Node& node) {
    for (const auto& pair : node.attributes()) {
        if (pair.key() == disk_problem_attribute) return pair.value();
    }
    return {};
}

}  // namespace drover::schema
