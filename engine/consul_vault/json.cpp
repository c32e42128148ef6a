#include "engine/consul_vault/json.hpp"

#include <algorithm>

namespace drover::consul_vault {

const Json& member(const Json& object, std::string_view name) {
    static const Json none;
    const Json* const found = object.find(name);
    return found == nullptr ? none : *found;
}

std::string text_in(const Json& object, std::string_view name) {
    const std::string* const text = member(object, name).text();
    return text == nullptr ? std::string{} : *text;
}

std::int64_t number_in(const Json& object, std::string_view name) {
    const std::int64_t* const number = member(object, name).integer();
    return number == nullptr ? 0 : *number;
}

bool truth_in(const Json& object, std::string_view name) {
    return member(object, name) == Json{true};
}

const Json::Array& items_of(const Json& array) {
    static const Json::Array none;
    return array.array() == nullptr ? none : *array.array();
}

const Json::Object& members_of(const Json& object) {
    static const Json::Object none;
    return object.object() == nullptr ? none : *object.object();
}

Duration seconds_in(const Json& object, std::string_view name) {
    constexpr std::int64_t ten_years = std::int64_t{10} * 365 * 24 * 3600;
    return std::chrono::seconds{std::clamp<std::int64_t>(number_in(object, name), 0, ten_years)};
}

}  // namespace drover::consul_vault
