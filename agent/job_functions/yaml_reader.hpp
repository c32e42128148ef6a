// YAML text as a value of the job language, for yamldecode().
#pragma once

#include <string>
#include <string_view>

#include "engine/jobspec/hcl/value.hpp"
#include "tl/expected.hpp"

namespace drover::agent {

// One document. The error names line and column. Anchors count as often as they are used, so that
// a small text cannot become an enormous value.
[[nodiscard]] tl::expected<hcl::Value, std::string> read_yaml(std::string_view text);

}  // namespace drover::agent
