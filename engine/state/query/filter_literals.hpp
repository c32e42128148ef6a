// Parses filter literals in Go's syntax: string escapes, booleans and numbers.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace drover::state {

struct FilterEscape {
    std::string bytes;
    std::size_t length{};  // length of the escape, without the backslash
};

// `text` starts after a backslash. Returns nullopt for an escape that Go does not have.
[[nodiscard]] std::optional<FilterEscape> filter_escape(std::string_view text);

[[nodiscard]] std::optional<bool> filter_boolean(std::string_view text);
// Converts an integer such as 50, +50, 0x32, 062 or 5_0 to plain decimal form.
[[nodiscard]] std::optional<std::string> filter_integer(std::string_view text);
[[nodiscard]] std::optional<double> filter_real(std::string_view text);

}  // namespace drover::state
