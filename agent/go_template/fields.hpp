// Attaches named fields to a JSON value, to emulate the methods of Go values. For example, the
// items of a variable are a map that also has .Keys and .Metadata. The representation is private to
// fields.cpp. A function receives only the content unless its Function::Takes requests the fields.
#pragma once

#include <string_view>

#include "engine/schema/json_value.hpp"

namespace drover::agent::go_template {

// If a value has this field, the field is printed instead of the content.
constexpr const char* printed_field = "String";
// This field is the default for keys that the content lacks, unless a missing key is an error.
constexpr const char* missing_field = "";
// This field holds the Go type name of a value that emulates a struct. Such a value is always true,
// and the functions named "TYPE.Name" are its methods.
constexpr const char* type_field = "#type";
// This field marks a map with integer keys. The content stores those keys as strings.
constexpr const char* number_keys_field = "#numbers";

[[nodiscard]] schema::JsonValue with_fields(schema::JsonValue content,
                                            schema::JsonValue::Object fields);
// Emulates Go's map[string]string, in which a missing key yields an empty string.
[[nodiscard]] schema::JsonValue string_map(schema::JsonValue members);
// Emulates Go's nil slice, which prints as [] and is null in JSON.
[[nodiscard]] schema::JsonValue nil_list();
// Returns the value without its top-level fields. Nested values may still have fields.
[[nodiscard]] const schema::JsonValue& content_of(const schema::JsonValue& value);
// Returns null if the value has no field of this name.
[[nodiscard]] const schema::JsonValue* field_of(const schema::JsonValue& value,
                                                std::string_view name);
// Returns true if the value or any nested value has fields.
[[nodiscard]] bool holds_fields(const schema::JsonValue& value);
// Removes all fields recursively. With `for_printing`, a value that has a printed_field is replaced
// by that field.
void drop_fields(schema::JsonValue& value, bool for_printing);

}  // namespace drover::agent::go_template
