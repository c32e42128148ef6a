// The limits that the parser and the evaluator share.
#pragma once

#include <cstddef>
#include <string>

namespace drover::hcl {

// A block or an expression takes about 200 bytes in the tree, and can be written in two.
inline constexpr std::size_t part_count_max = 1'000'000;
// Of one body, both as written and with `dynamic` blocks unrolled.
inline constexpr std::size_t block_count_max = 20'000;
inline constexpr std::size_t label_count_max = 8;

[[nodiscard]] inline std::string too_many_blocks() {
    return "more than " + std::to_string(block_count_max) + " blocks";
}

}  // namespace drover::hcl
