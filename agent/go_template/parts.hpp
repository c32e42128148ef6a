// The syntax tree of a template, which the parser builds and the evaluator runs. Internal to this
// directory.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "agent/go_template/go_template.hpp"

namespace drover::agent::go_template {

struct Expression {
    enum class Kind : std::uint8_t {
        dot,
        variable,
        literal,
        call,
        method,  // the first argument is the receiver
        group,
        declare,  // a parenthesized declaration: ($x := 1)
        assign,
    };
    Kind kind{};
    std::string name;  // the variable (with its $), function or method
    const Function* function{};
    schema::JsonValue literal;
    std::vector<Expression> arguments;  // a call's arguments, or a group's single expression
    std::vector<std::string> fields;    // the chain of field accesses that follows: .a.b
};

struct Node {
    enum class Kind : std::uint8_t {
        text,
        show,
        declare,  // $x := ...
        assign,   // $x = ...
        branch_if,
        branch_with,
        range,
        leave,
        next,
        include,  // {{template "name"}}
    };
    Kind kind{};
    std::string text{};         // literal text; for other kinds, the action's source for errors
    std::string key{}, name{};  // the variables to set; only a range uses `key`
    bool assigns{};             // true if the variables are assigned with =, not declared with :=
    std::optional<Expression> expression{};
    std::vector<Node> body{}, otherwise{};
};

struct Template {
    std::vector<Node> nodes;
    std::map<std::string, std::vector<Node>, std::less<>> defined;
    bool changes_maps{};  // true if it calls a function that modifies a map (shared.hpp)
};

// Parses a template. `functions` must outlive the result.
[[nodiscard]] Template read(std::string_view text, const Functions& functions,
                            std::string_view left, std::string_view right);

// Parses a Go string or character literal. `text` includes the quotes.
[[nodiscard]] schema::JsonValue read_quoted(std::string_view text);
// Parses a number or boolean literal. Returns nullopt for any other word.
[[nodiscard]] std::optional<schema::JsonValue> read_constant(std::string_view word);

}  // namespace drover::agent::go_template
