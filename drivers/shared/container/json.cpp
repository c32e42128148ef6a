#include "drivers/shared/container/json.hpp"

// Compile Boost.JSON's implementation here, since no other file uses it.
#include <boost/json/src.hpp>

#include "engine/base/match.hpp"

namespace drover::drivers {
namespace {

namespace json = boost::json;

ConfigValue from_library(const json::value& value) {
    switch (value.kind()) {
        case json::kind::null:
            return {};
        case json::kind::bool_:
            return value.get_bool();
        case json::kind::int64:
            return value.get_int64();
        case json::kind::uint64:  // too large for int64
            return static_cast<double>(value.get_uint64());
        case json::kind::double_:
            return value.get_double();
        case json::kind::string:
            return std::string{value.get_string()};
        case json::kind::array: {
            ConfigValue::List list;
            for (const auto& item : value.get_array()) list.push_back(from_library(item));
            return list;
        }
        case json::kind::object: {
            ConfigValue::Object object;
            for (const auto& [key, item] : value.get_object()) {
                object[std::string{key}] = from_library(item);
            }
            return object;
        }
    }
    return {};
}

json::value to_library(const ConfigValue& value) {
    return std::visit(Match{
                          [](std::monostate) -> json::value { return nullptr; },
                          [](const std::string& text) -> json::value { return json::string{text}; },
                          [](const ConfigValue::List& list) -> json::value {
                              json::array array;
                              for (const auto& item : list) array.push_back(to_library(item));
                              return array;
                          },
                          [](const ConfigValue::Object& object) -> json::value {
                              json::object made;
                              for (const auto& [key, item] : object)
                                  made.emplace(key, to_library(item));
                              return made;
                          },
                          [](const auto& number) -> json::value { return number; },
                      },
                      value.value);
}

}  // namespace

Result<ConfigValue> parse_json(std::string_view text) {
    json::error_code error;
    const json::value parsed = json::parse({text.data(), text.size()}, error);
    if (error) return fail(Errc::corrupt, "is not JSON: " + error.message());
    return from_library(parsed);
}

std::string to_json(const ConfigValue& value) { return json::serialize(to_library(value)); }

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
