// Generates the Markdown reference page.
#include <algorithm>
#include <map>

#include "agent/cli/text/prose.hpp"
#include "docs/writer/formats.hpp"
#include "docs/writer/text.hpp"
#include "engine/base/strings.hpp"

namespace drover::manual {
namespace {

using agent::cli::Paragraph;
using agent::cli::paragraphs_of;

// An option that at least this many commands share is described once, under "Common options".
constexpr std::size_t common_min = 8;

std::string code(const std::string& text) { return "`" + text + "`"; }

std::string line(const std::string& text) {
    std::string out;
    bool is_name = false;
    for (const std::string& piece : split<std::string>(text, '`')) {
        if (is_name) {
            out += code(piece);
        } else {
            std::string plain = piece;
            for (const auto& [letter, escaped] :
                 {std::pair{"<", "\\<"}, std::pair{"*", "\\*"}, std::pair{"|", "\\|"}})
                plain = replaced(std::move(plain), letter, escaped);
            out += plain;
        }
        is_name = !is_name;
    }
    return out;
}

std::string paragraphs(const std::string& text) {
    std::string out;
    for (const Paragraph& one : paragraphs_of(text)) {
        out += "\n" + (one.is_example ? "```text\n" + one.text + "\n```" : line(one.text)) + "\n";
    }
    return out;
}

std::string anchor(const std::string& title) { return "#" + replaced(title, " ", "-"); }

std::string link(const std::string& title, const std::string& to) {
    return "[" + code(title) + "](" + anchor(to) + ")";
}

std::string table(const std::string& head, const std::vector<Fact>& rows) {
    std::string out = "\n| " + head + " | Description |\n|---|---|\n";
    for (const Fact& row : rows) out += "| " + row.name + " | " + line(row.meaning) + " |\n";
    return out;
}

std::string option_table(const std::vector<Option>& options) {
    std::vector<Fact> rows;
    for (const Option& one : options) rows.push_back({code(one.name + one.value), one.meaning});
    return rows.empty() ? "" : table("Option", rows);
}

std::vector<Option> common_options(const Program& program) {
    std::map<std::pair<std::string, std::string>, std::size_t> counts;
    std::vector<Option> common;
    for (const Noun& noun : program.nouns) {
        for (const Command& command : noun.commands) {
            for (const Option& one : command.options) {
                if (++counts[{one.name, one.meaning}] == common_min) common.push_back(one);
            }
        }
    }
    std::ranges::sort(common, {}, &Option::name);
    return common;
}

bool holds(const std::vector<Option>& options, const Option& wanted) {
    return std::ranges::any_of(options, [&](const Option& one) {
        return one.name == wanted.name && one.meaning == wanted.meaning;
    });
}

std::string command_text(const Program& program, const Command& command,
                         const std::vector<Option>& common) {
    std::string out = "\n" +
                      code(program.name + " " + command.name +
                           (command.usage.empty() ? "" : " " + command.usage)) +
                      "\n\n" + line(command.summary) + ".";
    std::string others;
    for (const std::string& one : command.others)
        others += (others.empty() ? "" : ", ") + code(program.name + " " + one);
    if (!others.empty())
        out += (command.others.size() == 1 ? " Alias: " : " Aliases: ") + others + ".";
    out += "\n" + paragraphs(command.help);
    if (!command.exits.empty()) out += "\nExit codes: " + line(command.exits) + ".\n";
    std::vector<Option> own;
    std::string shared;
    for (const Option& one : command.options) {
        if (holds(common, one)) {
            shared += (shared.empty() ? "" : ", ") + link(one.name, "common options");
        } else {
            own.push_back(one);
        }
    }
    out += option_table(own);
    if (!shared.empty()) out += "\nCommon options: " + shared + "\n";
    if (!command.ignored_options.empty()) out += "\n" + line(ignored_options_text(command)) + "\n";
    return out;
}

std::string noun_text(const Program& program, const Noun& noun, const std::vector<Option>& common) {
    if (noun.commands.front().name == noun.name) {
        std::string sections;
        for (const Command& command : noun.commands) {
            sections += (command.name == noun.name ? "\n## " : "\n### ") + command.name + "\n" +
                        command_text(program, command, common);
        }
        return sections;
    }
    std::string out = "\n## " + (noun.name.empty() ? program.name : noun.name) + "\n";
    if (!noun.summary.empty()) out += "\n" + noun.summary + ".\n";
    const std::string prefix = noun.name.empty() ? program.name + " " : "";
    std::vector<Fact> rows;
    std::string topic;
    for (const Command& command : noun.commands) {
        if (command.topic != topic) rows.push_back({"**" + command.topic + "**", ""});
        topic = command.topic;
        rows.push_back({link(prefix + command.name, prefix + command.name), command.summary});
    }
    out += table("Command", rows);
    for (const Command& command : noun.commands)
        out += "\n### " + prefix + command.name + "\n" + command_text(program, command, common);
    return out;
}

std::string general_text(const Program& program, const std::vector<Option>& common) {
    std::string out =
        "\n## General options\n\nEvery command that calls an agent's API accepts the following "
        "options.\n" +
        option_table(program.general) +
        "\n## Common options\n\nMany commands accept the following options. The section of each "
        "command lists the common options that the command accepts.\n" +
        option_table(common);
    std::vector<Fact> variables;
    for (const Fact& one : program.environment) variables.push_back({code(one.name), one.meaning});
    out +=
        "\n## Environment variables\n\nMost of the following environment variables set the default "
        "for an option. An option on the command line takes precedence over its variable.\n" +
        table("Variable", variables);
    return out;
}

std::string exits_text(const Program& program) {
    std::vector<Fact> rows = program.exits;
    for (const Noun& noun : program.nouns) {
        for (const Command& command : noun.commands) {
            if (!command.exits.empty())
                rows.push_back({link(command.name, command.name), command.exits});
        }
    }
    return table("Code or command", rows);
}

std::string contents(const std::vector<Program>& programs) {
    std::vector<Fact> rows;
    for (const Program& program : programs) {
        for (const Noun& noun : program.nouns) {
            if (noun.name.empty()) {
                rows.push_back({link(program.name, program.name), program.summary});
            } else {
                rows.push_back({link(program.name + " " + noun.name, noun.name), noun.summary});
            }
        }
    }
    return table("Command", rows);
}

}  // namespace

std::string markdown_page(const std::vector<Program>& programs) {
    std::string out =
        "<!-- Written by `write_manual page docs/reference/command-line.md` from the help texts in "
        "agent/cli and sim/cli. Edit those, not this page. -->\n# Command line\n";
    out += paragraphs(programs.front().description) + contents(programs);
    for (const Program& program : programs) {
        const std::vector<Option> common = common_options(program);
        if (!program.general.empty()) out += general_text(program, common);
        if (program.nouns.front().name.empty()) {
            out += noun_text(program, program.nouns.front(), common) + "\n### Exit codes of " +
                   program.name + "\n" + exits_text(program);
            continue;
        }
        out += "\n## Exit codes\n" + exits_text(program);
        for (const Noun& noun : program.nouns) out += noun_text(program, noun, common);
    }
    return out;
}

}  // namespace drover::manual
