// The literals of a filter, spelled as in Go: escapes in strings, booleans and numbers.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace drover::state {

struct FilterEscape {
    std::string bytes;
    std::size_t length{};  // without the backslash
};

// `text` begins behind a backslash. The result is none for an escape that Go does not have.
[[nodiscard]] std::optional<FilterEscape> filter_escape(std::string_view text);

[[nodiscard]] std::optional<bool> filter_boolean(std::string_view text);
// The decimal form of an integer such as 50, +50, 0x32, 062 or 5_0.
[[nodiscard]] std::optional<std::string> filter_integer(std::string_view text);
[[nodiscard]] std::optional<double> filter_real(std::string_view text);

}  // namespace drover::state
