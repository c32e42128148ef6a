#include "engine/schema/json/body.hpp"

#include "engine/base/strings.hpp"

namespace drover::agent {

using schema::JsonValue;

const JsonValue* member_of(const JsonValue& body, std::string_view name) {
    if (body.object() == nullptr) return nullptr;
    for (const auto& [key, value] : *body.object()) {
        if (equal_ignoring_case(key, name)) return value.is_null() ? nullptr : &value;
    }
    return nullptr;
}

bool truth_of(const JsonValue& body, std::string_view name) {
    const JsonValue* const value = member_of(body, name);
    return value != nullptr && value->boolean() != nullptr && *value->boolean();
}

std::int64_t integer_of(const JsonValue& body, std::string_view name) {
    const JsonValue* const value = member_of(body, name);
    return value != nullptr && value->integer() != nullptr ? *value->integer() : 0;
}

std::string string_of(const JsonValue& body, std::string_view name) {
    const JsonValue* const value = member_of(body, name);
    return value != nullptr && value->text() != nullptr ? *value->text() : std::string{};
}

}  // namespace drover::agent
