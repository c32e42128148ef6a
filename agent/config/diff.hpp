// Which keys two readings of the configuration files disagree about.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "agent/config/config.hpp"
#include "engine/jobspec/hcl/value.hpp"

namespace drover::agent {

// The keys of one file.
[[nodiscard]] WrittenKeys keys_of(const hcl::Object& file);
// A later value replaces an earlier one, and lists add up.
void add_keys(WrittenKeys& earlier, const WrittenKeys& later);

// In alphabetic order: those that were added, removed or given another value.
[[nodiscard]] std::vector<std::string> changed_keys(const WrittenKeys& before,
                                                    const WrittenKeys& after);
// Whether a running agent applies a change of this key.
[[nodiscard]] bool is_reloaded(std::string_view key);

}  // namespace drover::agent
