// See reading.hpp.
#include "agent/go_template/reading.hpp"

#include <algorithm>
#include <cmath>

#include "agent/go_template/budget.hpp"
#include "agent/go_template/values.hpp"
#include "engine/jobspec/hcl/characters.hpp"

namespace drover::agent::go_template {

using schema::JsonValue;

std::string text_in(const JsonValue& value) {
    if (value.is_null() || value.array() != nullptr || value.object() != nullptr)
        refuse(std::string{"a string is needed, not "} + value.kind());
    return shown(value);
}

std::int64_t integer_in(const JsonValue& value) {
    if (value.integer() != nullptr) return *value.integer();
    if (value.real() != nullptr && std::abs(*value.real()) < 9e18 &&
        *value.real() == static_cast<double>(static_cast<std::int64_t>(*value.real())))
        return static_cast<std::int64_t>(*value.real());
    refuse(std::string{"a whole number is needed, not "} + value.kind() +
           (value.text() != nullptr ? ": parseInt makes one of a string" : ""));
}

const JsonValue::Array& list_in(const JsonValue& value) {
    static const JsonValue::Array none;
    if (value.is_null()) return none;
    if (value.array() == nullptr) refuse(std::string{"a list is needed, not "} + value.kind());
    return *value.array();
}

const JsonValue::Object& object_in(const JsonValue& value) {
    static const JsonValue::Object none;
    if (value.is_null()) return none;
    if (value.object() == nullptr) refuse(std::string{"a map is needed, not "} + value.kind());
    return *value.object();
}

std::u32string points_in(const std::string& text) {
    spend_memory(text.size() * sizeof(char32_t));
    return hcl::code_points_of(text);
}

JsonValue sorted(JsonValue value) {
    if (auto* const list = value.array()) {
        for (auto& one : *list) one = sorted(std::move(one));
    } else if (auto* const members = value.object()) {
        if (!std::ranges::is_sorted(*members, {}, &JsonValue::Member::first)) {
            spend_steps(members->size() * 4);
            std::ranges::stable_sort(*members, {}, &JsonValue::Member::first);
        }
        for (auto& [key, one] : *members) one = sorted(std::move(one));
    }
    return value;
}

}  // namespace drover::agent::go_template
