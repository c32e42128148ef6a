// The limits that the parser and the evaluator share.
#pragma once

#include <cstddef>
#include <string>

namespace drover::hcl {

// A block or expression uses about 200 bytes in the syntax tree, but only two bytes of source.
inline constexpr std::size_t part_count_max = 1'000'000;
// The limit per body, both as written and after `dynamic` blocks are expanded.
inline constexpr std::size_t block_count_max = 20'000;
inline constexpr std::size_t label_count_max = 8;

[[nodiscard]] inline std::string too_many_blocks() {
    return "more than " + std::to_string(block_count_max) + " blocks";
}

}  // namespace drover::hcl
