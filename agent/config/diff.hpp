// Finds the keys that differ between two loads of the configuration files.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "agent/config/config.hpp"
#include "engine/hcl/value.hpp"

namespace drover::agent {

// Returns the keys that one file sets.
[[nodiscard]] WrittenKeys keys_of(const hcl::Object& file);
// Merges the keys of a later file: a later value replaces an earlier one, and lists are
// concatenated.
void add_keys(WrittenKeys& earlier, const WrittenKeys& later);

// Returns the keys that were added, removed or changed, in alphabetical order.
[[nodiscard]] std::vector<std::string> changed_keys(const WrittenKeys& before,
                                                    const WrittenKeys& after);
// Whether a reload applies a change of this key without a restart.
[[nodiscard]] bool is_reloaded(std::string_view key);

}  // namespace drover::agent
