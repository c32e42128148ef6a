// JSON, as the engines speak it, in the values that drivers have for the config of tasks.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <string>
#include <string_view>

#include "drivers/shared/plugin/config.hpp"

namespace drover::drivers {

// Keys of a path into nested objects.
using JsonPath = std::initializer_list<std::string_view>;

[[nodiscard]] Result<ConfigValue> parse_json(std::string_view text);
[[nodiscard]] std::string to_json(const ConfigValue& value);

// Null where something on the way is missing.
[[nodiscard]] const ConfigValue* find_in(const ConfigValue& value, JsonPath path);
// Empty, 0 and false where there is no such thing.
[[nodiscard]] std::string text_in(const ConfigValue& value, JsonPath path);
[[nodiscard]] std::int64_t number_in(const ConfigValue& value, JsonPath path);
[[nodiscard]] bool truth_in(const ConfigValue& value, JsonPath path);
[[nodiscard]] const ConfigValue::List& list_in(const ConfigValue& value, JsonPath path);
[[nodiscard]] const ConfigValue::Object& object_in(const ConfigValue& value, JsonPath path);
// What these give lies in `value`, so it must be no temporary, such as a copy made of a Config.
const ConfigValue* find_in(ConfigValue&& value, JsonPath path) = delete;
const ConfigValue::List& list_in(ConfigValue&& value, JsonPath path) = delete;
const ConfigValue::Object& object_in(ConfigValue&& value, JsonPath path) = delete;

}  // namespace drover::drivers
