// Parses a page of the manual into actions: files to write and commands to run.
#pragma once

#include <string>
#include <variant>
#include <vector>

namespace drover::docs {

struct File {
    std::string machine;  // empty means the page's first machine
    std::string path;
    std::string content;
    int line{};
};

struct Command {
    std::string machine;
    std::string text;
    std::vector<std::string> output;  // the expected output, as the page shows it
    int exit_code{};
    bool stays{};  // the command keeps running in the background
    int line{};
};

using Action = std::variant<File, Command>;

// Returns the page's actions in order. Throws std::runtime_error, with a line number, if a code
// block is not closed or a `console` block does not start with a command.
[[nodiscard]] std::vector<Action> actions_of(const std::string& markdown);

// Returns the programs that the page requires, as listed in `<!-- needs dockerd busybox -->`.
[[nodiscard]] std::vector<std::string> needs_of(const std::string& markdown);

}  // namespace drover::docs
