// Values that have fields beside their content, as Go's values have methods: the items of a
// variable are a map, and also have .Keys and .Metadata. Such a value is an object of a form that
// only this file knows. Functions get the content alone unless they ask for more (Function::Takes).
#pragma once

#include <string_view>

#include "engine/schema/json_value.hpp"

namespace drover::agent::go_template {

// This field is printed in place of the content.
constexpr const char* printed_field = "String";
// This field stands for every member that the content lacks, unless that is an error.
constexpr const char* missing_field = "";
// The name of the type, of a value that is a struct in Go. Such a value counts as true whatever its
// content, and the functions that are named "TYPE.Name" are its methods.
constexpr const char* type_field = "#type";
// A map with this field has numbers as keys, which its content holds as text.
constexpr const char* number_keys_field = "#numbers";

[[nodiscard]] schema::JsonValue with_fields(schema::JsonValue content,
                                            schema::JsonValue::Object fields);
// Go's map of strings: a member that it lacks is an empty string.
[[nodiscard]] schema::JsonValue string_map(schema::JsonValue members);
// Go's nil slice: it is printed as [], and is null in JSON.
[[nodiscard]] schema::JsonValue nil_list();
// The value itself where it has no fields. Its members may have some.
[[nodiscard]] const schema::JsonValue& content_of(const schema::JsonValue& value);
// Null where it has no such field.
[[nodiscard]] const schema::JsonValue* field_of(const schema::JsonValue& value,
                                                std::string_view name);
// At any depth.
[[nodiscard]] bool holds_fields(const schema::JsonValue& value);
// Removes the fields at every depth. `for_printing` puts each printed_field in its value's place.
void drop_fields(schema::JsonValue& value, bool for_printing);

}  // namespace drover::agent::go_template
