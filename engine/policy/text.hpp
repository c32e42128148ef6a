// Parses policy text into a syntax tree with source positions, without interpreting it. HCL and
// JSON produce the same tree: both `namespace "a" { policy = "read" }` and {"namespace": {"a":
// {"policy": "read"}}} become a section `namespace` that contains a section `a`.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "engine/hcl/diagnostic.hpp"

namespace drover::acl {

struct Entry {
    enum class Kind : std::uint8_t { text, list, section, other };

    Kind kind = Kind::other;  // `other` covers numbers and the like, which policies never use
    hcl::Range range{};
    std::string text{};
    std::vector<Entry> entries{};  // children of a list or section, in source order

    // The entry's name, if its parent is a section. Names may repeat.
    std::string name{};
    hcl::Range name_range{};
    std::optional<std::size_t> labels{};  // the number of labels, for an HCL block
};

// Returns the whole text as one root section.
[[nodiscard]] hcl::Outcome<Entry> read_text(const hcl::SourceText& source);

}  // namespace drover::acl
