// The base64 encoding of RFC 4648.
#pragma once

#include <string>
#include <string_view>
#include <tl/expected.hpp>

namespace drover {

[[nodiscard]] std::string base64_encoded(std::string_view bytes);

// The text must be padded. The error says what is wrong with it, in words that follow its name.
enum class LineBreaks : bool { refused, skipped };
[[nodiscard]] tl::expected<std::string, std::string> base64_decoded(
    std::string_view text, LineBreaks line_breaks = LineBreaks::skipped);

// These convert between the standard form and the form for URLs, which has "-" and "_" in place of
// "+" and "/". The first keeps the padding, and the second adds missing padding.
[[nodiscard]] std::string base64_for_url(std::string text);
[[nodiscard]] std::string base64_from_url(std::string text);

}  // namespace drover
