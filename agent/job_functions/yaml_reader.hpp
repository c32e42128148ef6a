// Parses YAML into an HCL value for the job file function yamldecode().
#pragma once

#include <string>
#include <string_view>

#include "engine/hcl/value.hpp"
#include "tl/expected.hpp"

namespace drover::agent {

// Parses exactly one document. Errors give the line and column. Every use of an anchor counts
// towards the size limit, so that a small document cannot expand into a huge value.
[[nodiscard]] tl::expected<hcl::Value, std::string> read_yaml(std::string_view text);

}  // namespace drover::agent
