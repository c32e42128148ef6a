#include "drivers/shared/container/runtime/json.hpp"

#include "engine/base/match.hpp"
#include "engine/schema/json_value.hpp"

namespace drover::drivers {
namespace {

using schema::JsonValue;

ConfigValue config_value_of(const JsonValue& value) {
    if (const auto* truth = value.boolean()) return *truth;
    if (const auto* number = value.integer()) return *number;
    if (const auto* number = value.large()) return static_cast<double>(*number);
    if (const auto* number = value.real()) return *number;
    if (const auto* text = value.text()) return *text;
    if (const auto* items = value.array()) {
        ConfigValue::List list;
        for (const JsonValue& item : *items) list.push_back(config_value_of(item));
        return list;
    }
    if (value.object() == nullptr) return {};
    ConfigValue::Object object;
    for (const auto& [key, item] : *value.object()) object[key] = config_value_of(item);
    return object;
}

JsonValue json_value_of(const ConfigValue& value) {
    const Match convert{[](std::monostate) { return JsonValue{}; },
                        [](const ConfigValue::List& list) {
                            JsonValue::Array items;
                            for (const auto& item : list) items.push_back(json_value_of(item));
                            return JsonValue{std::move(items)};
                        },
                        [](const ConfigValue::Object& object) {
                            JsonValue::Object members;
                            for (const auto& [key, item] : object)
                                members.emplace_back(key, json_value_of(item));
                            return JsonValue{std::move(members)};
                        },
                        [](const auto& scalar) { return JsonValue{scalar}; }};
    return std::visit(convert, value.value);
}

}  // namespace

Result<ConfigValue> parse_json(std::string_view text) {
    const auto parsed = schema::parse_json(text);
    if (!parsed) return fail(Errc::corrupt, "is not JSON: " + parsed.error().message);
    return config_value_of(*parsed);
}

std::string to_json(const ConfigValue& value) { return schema::print_json(json_value_of(value)); }

const ConfigValue* find_in(const ConfigValue& value, JsonPath path) {
    const ConfigValue* found = &value;
    for (const std::string_view key : path) {
        const auto* object = std::get_if<ConfigValue::Object>(&found->value);
        if (object == nullptr) return nullptr;
        const auto member = object->find(std::string{key});
        if (member == object->end()) return nullptr;
        found = &member->second;
    }
    return found;
}

namespace {

template <class Kind>
const Kind* get_in(const ConfigValue& value, JsonPath path) {
    const ConfigValue* found = find_in(value, path);
    return found == nullptr ? nullptr : std::get_if<Kind>(&found->value);
}

}  // namespace

std::string text_in(const ConfigValue& value, JsonPath path) {
    const auto* text = get_in<std::string>(value, path);
    return text == nullptr ? std::string{} : *text;
}

std::int64_t number_in(const ConfigValue& value, JsonPath path) {
    const auto* number = get_in<std::int64_t>(value, path);
    return number == nullptr ? 0 : *number;
}

bool bool_in(const ConfigValue& value, JsonPath path) {
    const auto* truth = get_in<bool>(value, path);
    return truth != nullptr && *truth;
}

const ConfigValue::List& list_in(const ConfigValue& value, JsonPath path) {
    static const ConfigValue::List none;
    const auto* list = get_in<ConfigValue::List>(value, path);
    return list == nullptr ? none : *list;
}

const ConfigValue::Object& object_in(const ConfigValue& value, JsonPath path) {
    static const ConfigValue::Object none;
    const auto* object = get_in<ConfigValue::Object>(value, path);
    return object == nullptr ? none : *object;
}

}  // namespace drover::drivers
