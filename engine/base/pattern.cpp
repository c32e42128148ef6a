#include "engine/base/pattern.hpp"

#include <re2/re2.h>

#include <algorithm>

#include "engine/base/text.hpp"

namespace drover {
namespace {

constexpr std::int64_t steps_of_any_pattern = 16;
constexpr std::int64_t steps_per_unicode_class = 100;  // \pL has hundreds of ranges
// An instruction has 8 bytes, and RE2 gives a program two thirds of its memory.
constexpr std::int64_t memory_per_step = 12;

std::int64_t steps_to_parse(std::string_view text) {
    std::int64_t steps = std::ssize(text);
    for (std::size_t at = 1; at < text.size(); ++at) {
        if (text[at - 1] == '\\' && (text[at] == 'p' || text[at] == 'P'))
            steps += steps_per_unicode_class;
    }
    return steps;
}

Pattern too_large(const PatternOptions& options) {
    return {nullptr, "pattern too large - compile failed", true, options.steps_max + 1};
}

}  // namespace

Pattern compile_pattern(std::string_view text, const PatternOptions& options) {
    const std::int64_t parsing = steps_to_parse(text);
    if (parsing > options.steps_max) return too_large(options);
    RE2::Options settings{RE2::Quiet};
    settings.set_max_mem(memory_per_step * (options.steps_max + 1));  // 0 would mean no limit
    settings.set_literal(options.is_literal);
    settings.set_case_sensitive(!options.ignores_case);
    auto compiled =
        std::make_shared<const RE2>(re2::StringPiece{text.data(), text.size()}, settings);
    if (compiled->error_code() == RE2::ErrorPatternTooLarge) return too_large(options);
    const std::int64_t steps =
        steps_of_any_pattern + std::max<std::int64_t>(compiled->ProgramSize(), parsing);
    if (!compiled->ok()) return {.error = repaired_utf8(compiled->error()), .steps = steps};
    return {.compiled = std::move(compiled), .steps = steps};
}

}  // namespace drover
