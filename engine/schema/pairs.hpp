// The schema keeps a map as a list of messages with a key and a value, such as StringPair.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace drover::schema {

// Returns the value of the first pair with this key.
template <class Pairs>
[[nodiscard]] std::optional<std::string> value_of_key(const Pairs& pairs, std::string_view key) {
    for (const auto& pair : pairs) {
        if (pair.key() == key) return pair.value();
    }
    return std::nullopt;
}

template <class Pairs, class Value>
void add_pair(Pairs& pairs, std::string_view key, Value&& value) {
    auto& pair = *pairs.Add();
    pair.set_key(std::string{key});
    pair.set_value(std::forward<Value>(value));
}

template <class Pairs, class Map>
void add_pairs(Pairs& pairs, const Map& map) {
    for (const auto& [key, value] : map) add_pair(pairs, key, value);
}

}  // namespace drover::schema
