// Arguments as functions want them. What cannot be read so is refused. Of a value with fields they
// read the content.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "agent/go_template/go_template.hpp"

namespace drover::agent::go_template {

// Numbers and booleans too, as they are printed.
[[nodiscard]] std::string text_in(const schema::JsonValue& value);
// Strings alone.
[[nodiscard]] const std::string& string_in(const schema::JsonValue& value);
[[nodiscard]] std::int64_t integer_in(const schema::JsonValue& value);
// null is an empty one.
[[nodiscard]] const schema::JsonValue::Array& list_in(const schema::JsonValue& value);
[[nodiscard]] const schema::JsonValue::Object& object_in(const schema::JsonValue& value);
// The characters of a text. They take four bytes each, which count against the budget.
[[nodiscard]] std::u32string points_in(const std::string& text);

// Objects in the order of their keys, all the way down, as Go goes through maps.
[[nodiscard]] schema::JsonValue sorted(schema::JsonValue value);

// Numbers as Go's package strconv reads them. With base 0 a prefix names the base, as 0x does.
[[nodiscard]] std::optional<std::int64_t> parse_whole(std::string_view text, int base);
[[nodiscard]] std::optional<double> parse_real(std::string_view text);
// As Sprig converts: strings and booleans too, and 0 for all else.
[[nodiscard]] std::int64_t integer_of(const schema::JsonValue& value);
[[nodiscard]] double real_of(const schema::JsonValue& value);

}  // namespace drover::agent::go_template
