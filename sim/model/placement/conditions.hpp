// Evaluates the attributes and operators of `constraint` and `affinity` blocks.
#pragma once

#include <optional>
#include <string>

#include "sim/model/placement/fleet.hpp"

namespace drover::sim::model {

using Property = std::optional<std::string>;

// A text that is not of the form ${...} stands for itself.
[[nodiscard]] Property property_of(const schema::Node& node, const std::string& target);
[[nodiscard]] Fit::Answer compare(const Property& left, const std::string& operation,
                                  const Property& right);

template <class Block>
[[nodiscard]] Fit::Answer holds_on(const schema::Node& node, const Block& block) {
    return compare(property_of(node, block.l_target()), block.operand(),
                   property_of(node, block.r_target()));
}

// The node is in the job's node pool and in one of its datacenters.
[[nodiscard]] bool is_in_reach(const schema::Job& job, const schema::Node& node);

}  // namespace drover::sim::model
