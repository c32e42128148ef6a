// Quotes names and values for use in messages.
#pragma once

#include <string>
#include <string_view>

namespace drover {

// Returns `text` in double quotes, as one line of valid UTF-8 with a bounded length.
[[nodiscard]] std::string quoted(std::string_view text);

}  // namespace drover
