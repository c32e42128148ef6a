// Formats numbers for the verbs of format().
#pragma once

#include <optional>
#include <string>

#include "engine/hcl/decimal.hpp"

namespace drover::hcl {

// A parsed format verb, such as `%-08.2f`.
struct Verb {
    bool minus = false;
    bool plus = false;
    bool space = false;
    bool zero = false;
    bool alternate = false;
    std::size_t width = 0;
    std::optional<std::size_t> precision{};
    std::optional<std::size_t> argument{};  // from %[n]d, counted from 0
    char letter = 0;
};

// Formats the verbs b, d, o, x and X. The number must be whole.
[[nodiscard]] std::string integer_text(const Verb& verb, const Decimal& value);

// Formats the verbs e, E, f, g and G.
[[nodiscard]] std::string fraction_text(const Verb& verb, const Decimal& value);

// Formats like a plain %g, without width, sign flag or precision.
[[nodiscard]] std::string general_text(const Decimal& value);

}  // namespace drover::hcl
