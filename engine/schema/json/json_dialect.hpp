// Prints JSON in another program's dialect, with the writer of print_json().
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "engine/schema/json_value.hpp"

namespace drover::schema {

// A null function leaves that part as print_json() does it. The functions may throw.
struct JsonDialect {
    std::size_t indentation{};                                      // 0 prints one line
    void (*print_text)(std::string_view text, std::string& out){};  // with its quotes
    void (*print_real)(double value, std::string& out){};
    void (*on_value)(std::size_t bytes_so_far){};  // lets the caller limit the work
};

// No newline follows the value.
[[nodiscard]] std::string print_json_in(const JsonDialect& dialect, const JsonValue& value);

}  // namespace drover::schema
