// What functions need to know of values: whether they count as true, how they compare, and how Go
// prints them.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "agent/go_template/go_template.hpp"

namespace drover::agent::go_template {

// Neither false nor 0 nor empty. A struct (fields.hpp) is always true.
[[nodiscard]] bool is_true(const schema::JsonValue& value);
[[nodiscard]] std::optional<double> number_of(const schema::JsonValue& value);
[[nodiscard]] bool equal(const schema::JsonValue& a, const schema::JsonValue& b);
[[nodiscard]] bool less(const schema::JsonValue& a, const schema::JsonValue& b);

// The member of an object; null where there is none. It is quick where the keys are in order.
[[nodiscard]] const schema::JsonValue* member_named(const schema::JsonValue& value,
                                                    std::string_view name);
// Where a member is, or would have to be put, and whether it is there. The keys of an object with
// many members must be in order.
[[nodiscard]] std::pair<std::size_t, bool> member_place(const schema::JsonValue::Object& members,
                                                        std::string_view name);
// The member of an object whose keys are in order. A missing one is added as null, in its place.
[[nodiscard]] schema::JsonValue& member_slot(schema::JsonValue& map, std::string_view name,
                                             bool* is_new = nullptr);
// As std::string::find, but in linear time for every input.
[[nodiscard]] std::size_t find_text(std::string_view text, std::string_view part,
                                    std::size_t from = 0);

// The value as Go prints it: [a b], map[k:v]. `name` is that of its field.
[[nodiscard]] std::string shown(const schema::JsonValue& value, const Style& style = {},
                                std::string_view name = {});
// 0.5, 1e+06: the shortest text that reads as the same number.
[[nodiscard]] std::string number_text(double number);
// A string between quotes, as Go writes it in a program.
[[nodiscard]] std::string quoted_text(std::string_view text, char quote = '"',
                                      bool only_ascii = false);
// The name that Go gives to the type of a value: "string", "[]interface {}".
[[nodiscard]] std::string type_name(const schema::JsonValue& value);
[[nodiscard]] std::string printf_text(const Arguments& arguments, const Style& style);

}  // namespace drover::agent::go_template
