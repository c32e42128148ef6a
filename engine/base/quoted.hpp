// Names and values inside messages.
#pragma once

#include <string>
#include <string_view>

namespace drover {

// Valid UTF-8 on one line and of bounded length, whatever it holds.
[[nodiscard]] std::string quoted(std::string_view text);

}  // namespace drover
