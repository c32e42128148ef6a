// Compiles the regular expressions that users write. RE2 cannot be interrupted, and it bounds its
// program but not its parser, so a pattern's text is priced before it is compiled.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

namespace re2 {
class RE2;
}

namespace drover {

struct PatternOptions {
    // One step is one instruction of the program. The default is RE2's own limit.
    std::int64_t steps_max = 700'000;
    bool is_literal = false;
    bool ignores_case = false;
};

struct Pattern {
    std::shared_ptr<const re2::RE2> compiled{};  // null if there is an error
    std::string error{};
    bool is_too_large{};
    std::int64_t steps{};  // what compiling it has cost, also if that failed
};

[[nodiscard]] Pattern compile_pattern(std::string_view text, const PatternOptions& options = {});

}  // namespace drover
