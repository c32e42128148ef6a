// Converts between the JSON of container runtimes and ConfigValue, and looks up nested fields.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <string>
#include <string_view>

#include "drivers/shared/plugin/config.hpp"

namespace drover::drivers {

// A sequence of keys into nested objects.
using JsonPath = std::initializer_list<std::string_view>;

[[nodiscard]] Result<ConfigValue> parse_json(std::string_view text);
[[nodiscard]] std::string to_json(const ConfigValue& value);

// Returns null if any key on the path is missing.
[[nodiscard]] const ConfigValue* find_in(const ConfigValue& value, JsonPath path);
// These return an empty value, 0 or false if the field is missing or has another type.
[[nodiscard]] std::string text_in(const ConfigValue& value, JsonPath path);
[[nodiscard]] std::int64_t number_in(const ConfigValue& value, JsonPath path);
[[nodiscard]] bool bool_in(const ConfigValue& value, JsonPath path);
[[nodiscard]] const ConfigValue::List& list_in(const ConfigValue& value, JsonPath path);
[[nodiscard]] const ConfigValue::Object& object_in(const ConfigValue& value, JsonPath path);
// The results point into `value`, so temporaries (such as a converted Config) are not allowed.
const ConfigValue* find_in(ConfigValue&& value, JsonPath path) = delete;
const ConfigValue::List& list_in(ConfigValue&& value, JsonPath path) = delete;
const ConfigValue::Object& object_in(ConfigValue&& value, JsonPath path) = delete;

}  // namespace drover::drivers
