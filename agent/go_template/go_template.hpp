// Implements Go's text/template, for the CLI's `-t` option and for the `template` blocks of tasks.
// It supports fields, variables, if, with, range, pipelines, nested templates, and functions that
// the caller supplies. Values are JSON, and fields.hpp emulates methods.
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

// The exception that the parser and template functions throw. render() converts it to a Result.
struct Problem {
    std::string message;
    bool is_limit{};  // true if a limit of budget.hpp was exceeded
};
[[noreturn]] inline void refuse(std::string message) { throw Problem{std::move(message)}; }

struct Function {
    static constexpr std::size_t any = static_cast<std::size_t>(-1);

    // How the function receives arguments with fields (fields.hpp): as their content, in their
    // printed form, or with the fields.
    enum class Takes : std::uint8_t { content, printed, fields };

    std::size_t least{}, most{any};  // minimum and maximum number of arguments
    std::function<schema::JsonValue(const Arguments&)> run{};
    std::string refusal{};  // if not empty, the reason why templates cannot call the function
    Takes takes{};
    // True if the function never reads its arguments' elements, so a call has a constant cost.
    bool is_shallow{};
    // Replaces `run` for a shallow function that returns a constant or a part of its first
    // argument. The result is shared instead of copied.
    const schema::JsonValue& (*pick)(const Arguments&) = nullptr;
};
using Functions = std::map<std::string, Function, std::less<>>;

// Controls how values are printed.
struct Style {
    // Returns true if fields of this name hold durations, which JSON stores as numbers and Go
    // prints like "1m30s".
    bool (*is_duration)(std::string_view name) = nullptr;
    std::string_view nothing{"<nil>"};  // the text printed for null
};

// Returns the built-in functions: and, or, not, len, index, slice, comparisons, print and so on.
[[nodiscard]] Functions language_functions(const Style& style);

struct Options {
    // What happens when a template reads a key that a map does not have.
    enum class Missing : std::uint8_t {
        null,           // the result is null
        refused,        // an error that lists the existing keys
        refused_short,  // an error without the keys, which may be secret
    };

    std::string left{"{{"}, right{"}}"};
    Style style{};
    Missing missing{Missing::refused};
    // Called when a function fails. If it returns true, the function's message is hidden, because
    // the message may quote secret arguments.
    std::function<bool()> has_read_secrets{};
    // Polled every few thousand steps. If it returns true, rendering stops with an error.
    std::function<bool()> is_cancelled{};
};

// Renders a template within the time and memory limits of budget.hpp. An error names the failing
// action and, if possible, suggests a correction. The error code is `unsupported` if the template
// cannot be parsed, so that retrying with other data is pointless.
[[nodiscard]] Result<std::string> render(std::string_view text, const schema::JsonValue& data,
                                         const Functions& functions, const Options& options = {});

}  // namespace drover::agent::go_template
