#include "tests/docs/page.hpp"

#include <optional>
#include <sstream>
#include <stdexcept>

namespace drover::docs {
namespace {

constexpr std::string_view fence = "```";
constexpr std::string_view prompt = "$ ";
constexpr std::string_view needs = "<!-- needs ";
constexpr std::string_view exits = "# exits with ";

[[noreturn]] void give_up(int line, const std::string& what) {
    throw std::runtime_error{"line " + std::to_string(line) + ": " + what};
}

std::vector<std::string> words_of(const std::string& text) {
    std::istringstream words{text};
    std::vector<std::string> found;
    for (std::string word; words >> word;) found.push_back(word);
    return found;
}

struct Block {
    std::vector<std::string> words;  // the words after the opening fence
    std::vector<std::string> lines;
    int line{};  // line number of the first content line
};

std::vector<Block> blocks_of(const std::string& markdown) {
    std::istringstream lines{markdown};
    std::vector<Block> blocks;
    std::optional<Block> open;
    int number = 0;
    for (std::string line; std::getline(lines, line);) {
        ++number;
        if (!line.starts_with(fence)) {
            if (open) open->lines.push_back(line);
        } else if (open) {
            blocks.push_back(std::move(*open));
            open.reset();
        } else {
            open = Block{words_of(line.substr(fence.size())), {}, number + 1};
        }
    }
    if (open) give_up(open->line - 1, "the fence does not end");
    return blocks;
}

void add_files(const Block& block, std::vector<Action>& actions) {
    File file{"", block.words[1], "", block.line};
    for (const auto& line : block.lines) file.content += line + "\n";
    if (block.words.size() == 2) actions.emplace_back(file);
    for (std::size_t i = 2; i < block.words.size(); ++i) {
        file.machine = block.words[i];
        actions.emplace_back(file);
    }
}

int exit_code_of(const std::string& command) {
    const auto at = command.rfind(exits);
    return at == std::string::npos ? 0 : std::stoi(command.substr(at + exits.size()));
}

void add_commands(const Block& block, std::vector<Action>& actions) {
    std::vector<std::string> machines{block.words.begin() + 1, block.words.end()};
    const bool stays = std::erase(machines, "stays") > 0;
    if (machines.empty()) machines.emplace_back();
    std::vector<Command> commands;
    bool goes_on = false;
    for (std::size_t i = 0; i < block.lines.size(); ++i) {
        const auto& line = block.lines[i];
        if (goes_on) {
            commands.back().text += "\n" + line;
        } else if (line.starts_with(prompt)) {
            commands.push_back(
                {"", line.substr(prompt.size()), {}, 0, false, block.line + static_cast<int>(i)});
        } else if (commands.empty()) {
            give_up(block.line + static_cast<int>(i), "output stands before the first command");
        } else {
            commands.back().output.push_back(line);
            continue;
        }
        goes_on = line.ends_with('\\');
    }
    if (commands.empty()) give_up(block.line - 1, "no line begins with \"$ \"");
    commands.back().stays = stays;
    for (auto& command : commands) command.exit_code = exit_code_of(command.text);
    for (const auto& machine : machines) {
        for (auto& command : commands) {
            command.machine = machine;
            actions.emplace_back(command);
        }
    }
}

}  // namespace

std::vector<Action> actions_of(const std::string& markdown) {
    std::vector<Action> actions;
    for (const auto& block : blocks_of(markdown)) {
        if (block.words.empty()) continue;
        if (block.words.front() == "console") {
            add_commands(block, actions);
        } else if (block.words.size() > 1) {
            add_files(block, actions);
        }
    }
    return actions;
}

std::vector<std::string> needs_of(const std::string& markdown) {
    std::istringstream lines{markdown};
    std::vector<std::string> programs;
    for (std::string line; std::getline(lines, line);) {
        if (!line.starts_with(needs)) continue;
        for (const auto& word : words_of(line.substr(needs.size())))
            if (word != "-->") programs.push_back(word);
    }
    return programs;
}

}  // namespace drover::docs
