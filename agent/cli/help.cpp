#include "agent/cli/help.hpp"

#include <algorithm>
#include <array>
#include <string>
#include <utility>
#include <vector>

#include "agent/cli/first_steps.hpp"
#include "agent/cli/text/prose.hpp"

namespace drover::agent::cli {
namespace {

using Line = std::pair<std::string, std::string>;

// A name wider than this gets its description on the next line.
constexpr std::size_t left_max = 34;

void print_lines(std::ostream& out, const std::vector<Line>& lines) {
    std::size_t left = 0;
    for (const auto& [name, meaning] : lines) {
        if (name.size() <= left_max) left = std::max(left, name.size());
    }
    for (const auto& [name, meaning] : lines) {
        out << "  " << name;
        if (name.size() > left) out << "\n  " << std::string(left, ' ');
        if (name.size() <= left) out << std::string(left - name.size(), ' ');
        out << "  " << wrapped(meaning, left + 4) << "\n";
    }
}

void print_paragraphs(std::ostream& out, std::string_view text) {
    for (const Paragraph& one : paragraphs_of(text)) {
        if (!one.is_example) {
            out << "\n" << wrapped(one.text, 0) << "\n";
            continue;
        }
        out << "\n  ";
        for (const char c : one.text) out << c << (c == '\n' ? "  " : "");
        out << "\n";
    }
}

void print_options(std::ostream& out, const char* title, const std::vector<FlagSpec>& flags) {
    std::vector<Line> lines;
    for (const FlagSpec& flag : flags) {
        if (flag.help.empty()) continue;
        std::string meaning{flag.help};
        if (!flag.variable.empty()) meaning += "; or " + std::string{flag.variable};
        lines.emplace_back("-" + std::string{flag.name} + (flag.takes_value ? "=<value>" : ""),
                           std::move(meaning));
    }
    if (lines.empty()) return;
    out << "\n" << title << ":\n";
    print_lines(out, lines);
}

}  // namespace

void print_overview(std::ostream& out) {
    out << "Usage: drover <command> [options] [arguments]\n\nFirst steps:\n";
    std::vector<Line> steps{{"drover agent -dev", "Start a server and a client on this machine"}};
    steps.insert(steps.end(), first_steps().begin(), first_steps().end());
    print_lines(out, steps);
    out << "\nCommands:\n";
    std::vector<Line> lines;
    std::string others;
    for (const Noun& noun : nouns()) {
        if (noun.is_minor) others += (others.empty() ? "" : ", ") + std::string{noun.name};
        if (!noun.is_minor) lines.emplace_back(noun.name, noun.summary);
    }
    print_lines(out, lines);
    out << "  Also: " << wrapped(others, 8) << "\n";
    out << "Run `drover job` to list subcommands, or `drover job run -help` for options.\n";
}

void print_commands_of(std::ostream& out, std::string_view words) {
    const std::string start = std::string{words} + " ";
    out << "Usage: drover " << words << " <command> [options] [arguments]\n";
    const auto noun = std::ranges::find(nouns(), words, &Noun::name);
    if (noun != nouns().end()) out << "\n" << noun->summary << ".\n";
    std::vector<Line> lines;
    const Command* first = nullptr;
    const auto print_topic = [&] {
        if (first == nullptr) return;
        out << "\n" << (first->topic.empty() ? "Commands" : first->topic) << ":\n";
        print_lines(out, std::exchange(lines, {}));
    };
    for (const Command& command : commands()) {
        const std::string_view name = command.names.front();
        if (!name.starts_with(start)) continue;
        if (first == nullptr || command.topic != first->topic) {
            print_topic();
            first = &command;
        }
        lines.emplace_back(name.substr(start.size()), command.summary);
    }
    print_topic();
    out << "\n`drover " << words << " <command> -help` explains a command.\n";
}

void print_help(std::ostream& out, const Command& command) {
    out << "Usage: drover " << command.names.front() << (command.usage.empty() ? "" : " ")
        << command.usage << "\n\n"
        << command.summary << ".";
    const char* const label = command.names.size() == 2 ? " Alias: " : " Aliases: ";
    for (std::size_t i = 1; i < command.names.size(); ++i)
        out << (i == 1 ? label : ", ") << "`drover " << command.names[i] << "`";
    out << (command.names.size() > 1 ? ".\n" : "\n");
    print_paragraphs(out, command.help);
    if (!command.exits.empty())
        out << "\n" << wrapped("Exit codes: " + std::string{command.exits} + ".", 0) << "\n";
    print_options(out, "Options", command.flags);
    if (command.uses_api) print_options(out, "General options", client_flags());
}

}  // namespace drover::agent::cli
