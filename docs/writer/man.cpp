// Generates the man pages in roff.
#include <algorithm>
#include <cctype>

#include "agent/cli/text/prose.hpp"
#include "docs/writer/formats.hpp"
#include "docs/writer/text.hpp"
#include "engine/base/strings.hpp"

namespace drover::manual {
namespace {

using agent::cli::Paragraph;
using agent::cli::paragraphs_of;

// Escapes literal text for roff, so that dashes and quotes are still ASCII when a reader copies
// them.
std::string literal(std::string text) {
    text = replaced(std::move(text), "\\", "\\e");
    for (const auto& [letter, name] :
         {std::pair{"-", "\\-"}, std::pair{"'", "\\(aq"}, std::pair{"\"", "\\(dq"},
          std::pair{"^", "\\(ha"}, std::pair{"~", "\\(ti"}, std::pair{"`", "\\(ga"}}) {
        text = replaced(std::move(text), letter, name);
    }
    return text.starts_with('.') ? "\\&" + text : text;
}

std::string bold(const std::string& text) { return "\\fB" + literal(text) + "\\fR"; }

// Escapes running text for roff. A dash at the start of a word is literal, as in an option. Other
// dashes are hyphens.
std::string prose(const std::string& text) {
    std::string out;
    for (std::size_t i = 0; i < text.size(); ++i) {
        const bool in_word = i > 0 && std::isalnum(static_cast<unsigned char>(text[i - 1])) != 0;
        if (text[i] == '-' && in_word) {
            out += '-';
        } else {
            out += literal({text[i]}).substr(text[i] == '.' ? 2 : 0);
        }
    }
    return out;
}

std::string line(const std::string& text) {
    std::string out;
    bool is_name = false;
    for (const std::string& piece : split<std::string>(text, '`')) {
        out += is_name ? bold(piece) : prose(piece);
        is_name = !is_name;
    }
    return (out.starts_with('.') ? "\\&" : "") + out + "\n";
}

std::string text_of(const std::string& text) {
    std::string out;
    for (const Paragraph& one : paragraphs_of(text)) {
        out += ".PP\n";
        if (!one.is_example) {
            out += line(one.text);
            continue;
        }
        out += ".RS 4\n.nf\n" + literal(one.text) + "\n.fi\n.RE\n";
    }
    return out;
}

std::string item(const std::string& head, const std::string& meaning) {
    return ".TP\n" + head + "\n" + line(meaning);
}

std::string options(const std::vector<Option>& options) {
    std::string out;
    for (const Option& one : options) out += item(bold(one.name + one.value), one.meaning);
    return out;
}

std::string facts(const std::vector<Fact>& facts) {
    std::string out;
    for (const Fact& one : facts) out += item(bold(one.name), one.meaning);
    return out;
}

std::string upper(std::string text) {
    std::ranges::transform(text, text.begin(), [](char c) {
        return static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
    });
    return text;
}

std::string head(const Program& program, const std::string& name, const std::string& summary) {
    return ".\\\" Written by write_manual from the tables of the commands.\n.TH " +
           literal(upper(name)) + " 1 \"\" \"Drover " + program.release +
           "\" \"User Commands\"\n.SH NAME\n" + literal(name) + " \\- " + prose(summary) + "\n";
}

std::string man_section_of(const Program& program, const Command& command) {
    std::string out = ".PP\n" + line(command.summary + ".");
    if (!command.others.empty()) {
        std::string names;
        for (const std::string& one : command.others)
            names += (names.empty() ? "`" : ", `") + program.name + " " + one + "`";
        out += line((command.others.size() == 1 ? "Alias: " : "Aliases: ") + names + ".");
    }
    out += text_of(command.help);
    if (!command.exits.empty()) out += ".PP\n" + line("Exit codes: " + command.exits + ".");
    out += options(command.options);
    if (!command.ignored_options.empty()) out += ".PP\n" + line(ignored_options_text(command));
    return out;
}

std::string typed(const Program& program, const Command& command) {
    return program.name + " " + command.name + (command.usage.empty() ? "" : " " + command.usage);
}

std::string commands_text(const Program& program, const Noun& noun) {
    std::string out, topic;
    if (noun.commands.front().topic.empty()) out = ".SH COMMANDS\n";
    for (const Command& command : noun.commands) {
        if (command.topic != topic) out += ".SH " + literal(upper(command.topic)) + "\n";
        topic = command.topic;
        out +=
            ".SS \"" + literal(typed(program, command)) + "\"\n" + man_section_of(program, command);
    }
    return out;
}

std::string page_of(const Program& program, const Noun& noun) {
    const std::string name = program.name + "-" + noun.name;
    std::string summary = noun.summary;
    summary[0] = static_cast<char>(std::tolower(static_cast<unsigned char>(summary[0])));
    std::string out = head(program, name, summary) + ".SH SYNOPSIS\n";
    const bool is_command = noun.commands.front().name == noun.name;
    if (is_command) {
        out += line("`" + program.name + " " + noun.name + "` " + noun.commands.front().usage) +
               ".SH DESCRIPTION\n" + man_section_of(program, noun.commands.front());
        Noun subcommands = noun;
        subcommands.commands.erase(subcommands.commands.begin());
        if (!subcommands.commands.empty()) out += commands_text(program, subcommands);
    } else {
        out += line("`" + program.name + " " + noun.name + "` <command> [options] [arguments]") +
               commands_text(program, noun);
    }
    if (std::ranges::any_of(noun.commands, &Command::takes_general_options)) {
        out += ".SH GENERAL OPTIONS\n" + options(program.general);
    }
    return out + ".SH SEE ALSO\n" + bold(program.name) + "(1)\n";
}

std::string main_page(const Program& program) {
    std::string out = head(program, program.name, program.summary) + ".SH SYNOPSIS\n" +
                      line("`" + program.name + "` <command> [options] [arguments]") +
                      ".SH DESCRIPTION\n" + text_of(program.description);
    std::string pages;
    if (program.nouns.front().name.empty()) {
        out += commands_text(program, program.nouns.front());
    } else {
        out += ".SH COMMANDS\n";
        for (const Noun& noun : program.nouns) {
            out += item(bold(noun.name), noun.summary + ".");
            pages += (pages.empty() ? "" : ",\n") + bold(program.name + "-" + noun.name) + "(1)";
        }
    }
    if (!program.general.empty()) {
        out += ".SH GENERAL OPTIONS\n" +
               line("Every command that calls an agent's API accepts the following options.") +
               options(program.general);
    }
    if (!program.environment.empty()) {
        out += ".SH ENVIRONMENT\n" +
               line(
                   "Most of the following environment variables set the default for an option. An "
                   "option on the command line takes precedence over its variable.") +
               facts(program.environment);
    }
    out += ".SH EXIT STATUS\n" + facts(program.exits);
    if (!pages.empty()) out += ".SH SEE ALSO\n" + pages + "\n";
    return out;
}

}  // namespace

std::vector<Page> man_pages(const Program& program) {
    std::vector<Page> pages{{program.name + ".1", main_page(program)}};
    for (const Noun& noun : program.nouns) {
        if (!noun.name.empty())
            pages.push_back({program.name + "-" + noun.name + ".1", page_of(program, noun)});
    }
    return pages;
}

}  // namespace drover::manual
