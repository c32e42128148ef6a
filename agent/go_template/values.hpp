// Implements Go's rules for the truth, comparison and printing of template values.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "agent/go_template/go_template.hpp"

namespace drover::agent::go_template {

// Returns false for false, 0, null and empty values. A struct (see fields.hpp) is always true.
[[nodiscard]] bool is_true(const schema::JsonValue& value);
[[nodiscard]] std::optional<double> number_of(const schema::JsonValue& value);
[[nodiscard]] bool equal(const schema::JsonValue& a, const schema::JsonValue& b);
[[nodiscard]] bool less(const schema::JsonValue& a, const schema::JsonValue& b);

// Returns an object's member, or null if it is missing. The lookup is fast if the keys are sorted.
[[nodiscard]] const schema::JsonValue* member_named(const schema::JsonValue& value,
                                                    std::string_view name);
// Returns the index of a member, or its insertion point, and whether the member exists. The keys of
// a large object must be sorted.
[[nodiscard]] std::pair<std::size_t, bool> member_place(const schema::JsonValue::Object& members,
                                                        std::string_view name);
// Returns a member of an object with sorted keys. A missing member is first inserted as null.
[[nodiscard]] schema::JsonValue& member_slot(schema::JsonValue& map, std::string_view name,
                                             bool* is_new = nullptr);
// Works like std::string::find, but takes linear time for every input.
[[nodiscard]] std::size_t find_text(std::string_view text, std::string_view part);

// Formats a value like Go, as in [a b] or map[k:v]. `name` is the field that holds the value.
[[nodiscard]] std::string shown(const schema::JsonValue& value, const Style& style = {},
                                std::string_view name = {});
// Returns the shortest text that parses back to the same number, such as 0.5 or 1e+06.
[[nodiscard]] std::string number_text(double number);
// Returns the text as a quoted Go literal.
[[nodiscard]] std::string quoted_text(std::string_view text, char quote = '"',
                                      bool only_ascii = false);
// Returns the name of the value's Go type, such as "string" or "[]interface {}".
[[nodiscard]] std::string type_name(const schema::JsonValue& value);
[[nodiscard]] std::string printf_text(const Arguments& arguments, const Style& style);

}  // namespace drover::agent::go_template
