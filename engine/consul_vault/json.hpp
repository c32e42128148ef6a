// Reads the JSON that Consul and Vault send. Nothing here fails on an unexpected shape.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "engine/base/time.hpp"
#include "engine/schema/json_value.hpp"

namespace drover::consul_vault {

using Json = schema::JsonValue;

// Returns a JSON null if the object has no such member.
[[nodiscard]] const Json& member(const Json& object, std::string_view name);
// These accessors return an empty value, 0 or false if the JSON value has another type.
[[nodiscard]] std::string text_in(const Json& object, std::string_view name);
[[nodiscard]] std::int64_t number_in(const Json& object, std::string_view name);
[[nodiscard]] bool truth_in(const Json& object, std::string_view name);
[[nodiscard]] const Json::Array& items_of(const Json& array);
[[nodiscard]] const Json::Object& members_of(const Json& object);
// Reads a number of seconds, capped at ten years.
[[nodiscard]] Duration seconds_in(const Json& object, std::string_view name);

}  // namespace drover::consul_vault
