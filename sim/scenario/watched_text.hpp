// The text of the template that follows the variables of a `variable-writer`. It reads secret/0,
// and then secret/1 or secret/2, depending on that value.
#pragma once

#include <charconv>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "engine/schema/variable.pb.h"

namespace drover::sim {

// A variable that does not exist reads as 0.
[[nodiscard]] inline std::int64_t number_in(const schema::Variable& variable) {
    const std::string content = variable.sealed().substr(variable.key_id().size());
    std::int64_t number = 0;
    std::from_chars(content.data(), content.data() + content.size(), number);
    return number;
}

// Returns nullopt for a variable whose value is not known yet.
using ReadVariable = std::function<std::optional<std::int64_t>(const std::string&)>;

[[nodiscard]] inline std::optional<std::string> text_from(const ReadVariable& read) {
    const auto first = read("secret/0");
    const auto second = first ? read("secret/" + std::to_string(1 + *first % 2)) : std::nullopt;
    if (!first || !second) return std::nullopt;
    return std::to_string(*first % 3) + " " + std::to_string(*second % 3);
}

}  // namespace drover::sim
