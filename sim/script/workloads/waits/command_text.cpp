#include "sim/script/workloads/waits/command_text.hpp"

#include <algorithm>

namespace drover::sim {
namespace {

// Removes the first word from `rest`.
Result<std::string> take_shell_word(std::string_view& rest) {
    constexpr std::string_view special = "|&;<>()$`\"\t\n*?[]#~{}!";
    std::string word;
    while (!rest.empty() && rest.front() != ' ') {
        std::size_t used = 1;
        if (rest.front() == '\'') {
            used = rest.find('\'', 1);
            if (used == std::string_view::npos)
                return fail(Errc::invalid_argument, "a quote is not closed");
            word += rest.substr(1, used++ - 1);
        } else if (rest.front() == '\\' && rest.size() > 1) {
            word += rest[used++];
        } else if (rest.front() == '\\' || special.contains(rest.front())) {
            return fail(Errc::invalid_argument,
                        "a shell would interpret " + std::string{rest.substr(0, 1)});
        } else {
            word += rest.front();
        }
        rest.remove_prefix(used);
    }
    return word;
}

}  // namespace

Result<std::vector<ShellWords>> shell_commands(std::string_view line) {
    std::vector<ShellWords> commands(1);
    while (!line.empty()) {
        if (line.front() == ' ') {
            line.remove_prefix(1);
        } else if (line.starts_with("&&")) {
            line.remove_prefix(2);
            commands.emplace_back();
        } else if (auto word = take_shell_word(line)) {
            commands.back().push_back(std::move(*word));
        } else {
            return tl::unexpected{word.error()};
        }
    }
    if (std::ranges::any_of(commands, [](const ShellWords& one) { return one.empty(); }))
        return fail(Errc::invalid_argument, "a command is empty");
    return commands;
}

}  // namespace drover::sim
