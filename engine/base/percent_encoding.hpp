// The percent-encoding of RFC 3986.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace drover {

// Encodes every byte except letters, digits, "-._~" and the characters in `kept`.
[[nodiscard]] std::string percent_encoded(std::string_view text, std::string_view kept = {});
// Returns nullopt if a "%" is not followed by two hexadecimal digits. A "+" stays.
[[nodiscard]] std::optional<std::string> percent_decoded(std::string_view text);
// Keeps such a "%" instead.
[[nodiscard]] std::string percent_decoded_leniently(std::string_view text);

}  // namespace drover
