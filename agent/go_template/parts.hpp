// What a template is made of, between reading and running it. Internal to this folder.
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
        method,  // its first argument is the value whose method it is
        group,
        declare,  // a group that sets a variable: ($x := 1)
        assign,
    };
    Kind kind{};
    std::string name;  // of a variable, with its $, or of a function or method
    const Function* function{};
    schema::JsonValue literal;
    std::vector<Expression> arguments;  // of a call; a group has one
    std::vector<std::string> fields;    // followed from there, one after the other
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
        include,  // another template, by name
    };
    Kind kind{};
    std::string text{};         // as it is; of other kinds the action, for errors
    std::string key{}, name{};  // variables that are set; of a range both
    bool assigns{};             // of a range: the variables are known already
    std::optional<Expression> expression{};
    std::vector<Node> body{}, otherwise{};
};

struct Template {
    std::vector<Node> nodes;
    std::map<std::string, std::vector<Node>, std::less<>> defined;
    bool changes_maps{};  // it names a function that does (shared.hpp)
};

// The functions must outlive the template.
[[nodiscard]] Template read(std::string_view text, const Functions& functions,
                            std::string_view left, std::string_view right);

// A string or character as Go writes it, from its first quote to its last.
[[nodiscard]] schema::JsonValue read_quoted(std::string_view text);
// A number, or a boolean; none where the word is neither.
[[nodiscard]] std::optional<schema::JsonValue> read_constant(std::string_view word);

}  // namespace drover::agent::go_template
