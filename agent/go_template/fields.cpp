// Implements fields.hpp.
#include "agent/go_template/fields.hpp"

#include <algorithm>
#include <string>
#include <utility>

namespace drover::agent::go_template {
namespace {

using schema::JsonValue;

// The two keys of a value with fields. They are in sorted order, so sorting a map keeps their
// positions. They are invalid UTF-8, so no JSON input can contain them.
constexpr std::string_view content_key = "\xfe";
constexpr std::string_view fields_key = "\xff";

bool has_fields(const JsonValue& value) {
    const auto* const members = value.object();
    return members != nullptr && members->size() == 2 && (*members)[0].first == content_key &&
           (*members)[1].first == fields_key;
}

}  // namespace

JsonValue with_fields(JsonValue content, JsonValue::Object fields) {
    JsonValue::Object both;
    both.emplace_back(content_key, std::move(content));
    both.emplace_back(fields_key, std::move(fields));
    return both;
}

JsonValue string_map(JsonValue members) {
    return with_fields(std::move(members), {{missing_field, ""}});
}

JsonValue nil_list() { return with_fields({}, {{printed_field, "[]"}}); }

const JsonValue& content_of(const JsonValue& value) {
    return has_fields(value) ? (*value.object())[0].second : value;
}

const JsonValue* field_of(const JsonValue& value, std::string_view name) {
    return has_fields(value) ? (*value.object())[1].second.find(name) : nullptr;
}

bool holds_fields(const JsonValue& value) {
    if (const auto* const list = value.array()) return std::ranges::any_of(*list, holds_fields);
    const auto* const members = value.object();
    return members != nullptr &&
           (has_fields(value) ||
            std::ranges::any_of(*members, holds_fields, &JsonValue::Member::second));
}

void drop_fields(JsonValue& value, bool for_printing) {
    while (has_fields(value)) {
        JsonValue::Object& both = *value.object();
        JsonValue* const printed = for_printing ? both[1].second.find(printed_field) : nullptr;
        JsonValue kept = std::move(printed != nullptr ? *printed : both[0].second);
        value = std::move(kept);
    }
    if (auto* const list = value.array()) {
        for (JsonValue& one : *list) drop_fields(one, for_printing);
    } else if (auto* const members = value.object()) {
        for (auto& [key, one] : *members) drop_fields(one, for_printing);
    }
}

}  // namespace drover::agent::go_template
