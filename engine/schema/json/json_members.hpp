// Looks up members, by exact name, in JSON objects that Drover itself wrote.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "engine/schema/json_value.hpp"

namespace drover::schema {

// Returns an empty string if the member is missing or is not a string.
[[nodiscard]] inline std::string text_member(const schema::JsonValue& json, std::string_view name) {
    const schema::JsonValue* const found = json.find(name);
    return found != nullptr && found->text() != nullptr ? *found->text() : std::string{};
}

[[nodiscard]] inline std::optional<std::int64_t> integer_member(const schema::JsonValue& json,
                                                                std::string_view name) {
    const schema::JsonValue* const found = json.find(name);
    if (found == nullptr || found->integer() == nullptr) return std::nullopt;
    return *found->integer();
}

}  // namespace drover::schema
