// Reads a bbolt database, in which a Nomad client keeps its state.
#pragma once

#include <string_view>
#include <vector>

#include "engine/base/result.hpp"

namespace drover::migration {

// A value or a bucket. It points into the file's bytes.
struct BoltEntry {
    std::string_view key{}, value{};
    std::vector<BoltEntry> entries{};

    // Returns an empty entry if there is no such key.
    [[nodiscard]] const BoltEntry& operator[](std::string_view name) const;
};

// Returns the root bucket of the last complete transaction. Time and memory are linear in the size
// of the file, whatever its pages point to.
[[nodiscard]] Result<BoltEntry> read_bolt(std::string_view file);

}  // namespace drover::migration
