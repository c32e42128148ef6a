// Converts the arguments of template functions to the types that they need. A conversion throws if
// the argument has the wrong type. For a value with fields, it uses the content.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "agent/go_template/go_template.hpp"

namespace drover::agent::go_template {

// Accepts strings, and also numbers and booleans in their printed form.
[[nodiscard]] std::string text_in(const schema::JsonValue& value);
// Accepts only strings.
[[nodiscard]] const std::string& string_in(const schema::JsonValue& value);
[[nodiscard]] std::int64_t integer_in(const schema::JsonValue& value);
// These two functions treat null as an empty list or map.
[[nodiscard]] const schema::JsonValue::Array& list_in(const schema::JsonValue& value);
[[nodiscard]] const schema::JsonValue::Object& object_in(const schema::JsonValue& value);
// Decodes UTF-8 into code points, and charges four bytes for each input byte to the budget.
[[nodiscard]] std::u32string points_in(const std::string& text);

// Sorts all maps by key, recursively, because Go templates iterate over maps in key order.
[[nodiscard]] schema::JsonValue sorted(schema::JsonValue value);

// Parse numbers like Go's strconv package. With base 0, a prefix such as 0x selects the base.
[[nodiscard]] std::optional<std::int64_t> parse_whole(std::string_view text, int base);
[[nodiscard]] std::optional<double> parse_real(std::string_view text);
// Convert leniently like Sprig: strings and booleans are accepted, and anything else becomes 0.
[[nodiscard]] std::int64_t integer_of(const schema::JsonValue& value);
[[nodiscard]] double real_of(const schema::JsonValue& value);

}  // namespace drover::agent::go_template
