// Converts text files from the encodings that editors use to plain UTF-8.
#pragma once

#include <string>
#include <string_view>

#include "tl/expected.hpp"

namespace drover::hcl {

// Converts UTF-8 or UTF-16 (either byte order) to UTF-8 without a byte-order mark. Other bytes pass
// through, so that the parser can report their position. An error tells the user which encoding to
// save the file in.
[[nodiscard]] tl::expected<std::string, std::string> utf8_text(std::string bytes);

// Returns `text` without a leading UTF-8 byte-order mark.
[[nodiscard]] std::string_view without_byte_order_mark(std::string_view text);

}  // namespace drover::hcl
