// The percent-encoding of RFC 3986.
#pragma once

#include <string>
#include <string_view>

namespace drover {

// Encodes every byte except letters, digits, "-._~" and the characters in `kept`.
[[nodiscard]] std::string percent_encoded(std::string_view text, std::string_view kept = {});

}  // namespace drover
