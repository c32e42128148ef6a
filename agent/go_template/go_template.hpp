// Go's text/template: what `-t` of the command line and the `template` blocks of tasks are written
// in. Fields, variables, if, with, range, pipelines, templates within templates, and functions that
// the caller chooses. Values are JSON; fields.hpp stands in for methods.
//
//     {{range .}}{{.ID}} {{if .Enabled}}on{{else}}off{{end}}{{"\n"}}{{end}}
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "agent/go_template/arguments.hpp"
#include "engine/base/result.hpp"
#include "engine/schema/json_value.hpp"

namespace drover::agent::go_template {

// How a function refuses its arguments. render() makes a Result of it.
struct Problem {
    std::string message;
    bool is_limit{};  // of budget.hpp
};
[[noreturn]] inline void refuse(std::string message) { throw Problem{std::move(message)}; }

struct Function {
    static constexpr std::size_t any = static_cast<std::size_t>(-1);

    // Of arguments that have fields (fields.hpp).
    enum class Takes : std::uint8_t { content, printed, fields };

    std::size_t least{}, most{any};  // arguments
    std::function<schema::JsonValue(const Arguments&)> run{};
    std::string refusal{};  // not empty: why no template may call it
    Takes takes{};
    // It looks at no member of its arguments, so a call costs the same whatever their size.
    bool is_shallow{};
    // In place of `run`, for a shallow function that gives a part of its first argument, or a
    // constant: the result is shared and not copied.
    const schema::JsonValue& (*pick)(const Arguments&) = nullptr;
};
using Functions = std::map<std::string, Function, std::less<>>;

// How values become text.
struct Style {
    // Whether members of this name are durations: JSON has them as numbers, and Go prints 1m30s.
    bool (*is_duration)(std::string_view name) = nullptr;
    std::string_view nothing{"<nil>"};  // for a value that is null
};

// Those of the language: and, or, not, len, index, slice, eq and its like, print and its like.
[[nodiscard]] Functions language_functions(const Style& style);

struct Options {
    // Of a member that an object does not have.
    enum class Missing : std::uint8_t {
        null,           // it is null
        refused,        // a mistake, told with the names that there are
        refused_short,  // the same, without them: they may be secrets
    };

    std::string left{"{{"}, right{"}}"};
    Style style{};
    Missing missing{Missing::refused};
    // Asked when a function fails, whose message may repeat its arguments.
    std::function<bool()> has_read_secrets{};
    // Asked every few thousand steps. Once it is true, the rendering ends with an error.
    std::function<bool()> is_cancelled{};
};

// Errors name the action that is wrong, and what could stand there. Time and memory are bounded,
// whatever the template says (budget.hpp).
// The error is `unsupported` where the text itself is at fault, so that no data can help.
[[nodiscard]] Result<std::string> render(std::string_view text, const schema::JsonValue& data,
                                         const Functions& functions, const Options& options = {});

}  // namespace drover::agent::go_template
