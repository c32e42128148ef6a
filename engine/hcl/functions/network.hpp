// Shares the parser of the network functions with the validation of jobs.
#pragma once

#include <string_view>

namespace drover::hcl {

// Whether the text is an IPv4 or IPv6 range, such as 10.0.0.0/8.
[[nodiscard]] bool is_network_prefix(std::string_view text);

}  // namespace drover::hcl
