// Generates the bash completion script for commands and their options.
#include <algorithm>
#include <map>
#include <set>

#include "docs/writer/formats.hpp"
#include "docs/writer/text.hpp"
#include "engine/base/strings.hpp"

namespace drover::manual {
namespace {

// The completions after a command prefix: its subcommands and its options.
struct Choices {
    std::vector<std::string> words, options;
};

void add(std::vector<std::string>& words, const std::string& word) {
    if (std::ranges::find(words, word) == words.end()) words.push_back(word);
}

void add_command(std::map<std::string, Choices>& choices, const std::string& name,
                 const std::vector<std::string>& options) {
    std::string before;
    for (const std::string& word : split<std::string>(name, ' ')) {
        add(choices[before].words, word);
        before += (before.empty() ? "" : " ") + word;
    }
    choices[before].options = options;
}

// Adds each name of the option. An option such as "-v,--verbose" has two names.
void add_names(std::vector<std::string>& words, const Option& option) {
    for (const std::string& name : split<std::string>(option.name, ','))
        words.push_back(name + (option.value[0] == '=' ? "=" : ""));
}

std::map<std::string, Choices> choices_of(const Program& program) {
    std::map<std::string, Choices> choices;
    for (const Noun& noun : program.nouns) {
        for (const Command& command : noun.commands) {
            std::vector<std::string> options;
            for (const Option& one : command.options) add_names(options, one);
            if (command.takes_general_options) {
                for (const Option& one : program.general) add_names(options, one);
            }
            add_command(choices, command.name, options);
        }
    }
    return choices;
}

// PROGRAM is replaced by the program's name, and NAMES by the line that completes IDs.
constexpr std::string_view function = R"bash(
_PROGRAM() {
    local word=${COMP_WORDS[COMP_CWORD]} command="" one next typed
    read -ra typed <<< "${COMP_LINE:0:COMP_POINT}"
    [[ $word ]] && unset "typed[-1]"
    for one in "${typed[@]:1}"; do
        next=${command:+$command }$one
        [[ $(_PROGRAM_words "$next")$(_PROGRAM_options "$next") ]] && command=$next
    done
    if [[ $word == -* ]]; then
        mapfile -t COMPREPLY < <(compgen -W "$(_PROGRAM_options "$command")" -- "$word")
        [[ ${COMPREPLY[0]} == *= ]] && compopt -o nospace
        return
    fi
    mapfile -t COMPREPLY < <(compgen -W "$(_PROGRAM_words "$command")" -- "$word")
NAMES}
complete -o default -F _PROGRAM PROGRAM
)bash";

constexpr std::string_view names = R"bash(    [[ ${COMPREPLY[*]} ]] ||
        mapfile -t COMPREPLY < <(timeout 1 PROGRAM HIDDEN "$word" "${typed[@]:1}" 2> /dev/null)
)bash";

}  // namespace

std::string bash_completion(const Program& program) {
    std::string words, options;
    for (const auto& [name, next] : choices_of(program)) {
        const std::string head = "        '" + name + "') echo '";
        if (!next.words.empty()) words += head + joined(next.words, " ") + "' ;;\n";
        if (!next.options.empty()) options += head + joined(next.options, " ") + "' ;;\n";
    }
    std::string out = "# Completion of " + program.name +
                      " for bash, written by write_manual from the tables of the commands.\n";
    out += "_PROGRAM_words() {\n    case $1 in\n" + words +
           "    esac\n}\n\n_PROGRAM_options() {\n    case $1 in\n" + options + "    esac\n}\n" +
           std::string{function};
    const std::string& hidden = program.completes_arguments;
    out = replaced(std::move(out), "NAMES", hidden.empty() ? "" : names);
    out = replaced(std::move(out), "HIDDEN", hidden);
    return replaced(std::move(out), "PROGRAM", program.name);
}

}  // namespace drover::manual
