// Describes a program's command line as data, from which every output format is generated.
#pragma once

#include <string>
#include <vector>

namespace drover::manual {

struct Option {
    std::string name{};     // "-address"
    std::string value{};    // "=<value>"; empty if the option takes no value
    std::string meaning{};  // one line of help
};

// A name with its description, such as an exit code or an environment variable.
struct Fact {
    std::string name{};
    std::string meaning{};
};

struct Command {
    std::string name{};                 // "job run"
    std::vector<std::string> others{};  // alternative names, such as "run"
    std::string usage{};                // "[options] <path>"
    std::string summary{};
    std::string topic{};  // the heading to list the command under; may be empty
    std::string help{};   // paragraphs in the format of agent/cli/text/prose.hpp
    std::string exits{};  // describes the exit codes if there are more than 0 and 1
    std::vector<Option> options{};
    bool takes_general_options{};
    std::vector<std::string> ignored_options{};  // accepted for compatibility with Nomad
};

// A command group: the commands that share their first word. Each group gets a man page.
struct Noun {
    std::string name{};
    std::string summary{};
    std::vector<Command> commands{};
};

struct Program {
    std::string name{};
    std::string release{};
    std::string summary{};
    std::string description{};      // paragraphs of help text
    std::vector<Noun> nouns{};      // a program without groups has one unnamed group
    std::vector<Option> general{};  // the options that most commands accept
    std::vector<Fact> exits{};
    std::vector<Fact> environment{};
    // The hidden command that prints completions for an argument. It receives the argument's prefix
    // and the preceding words. If this is empty, arguments are completed as file names.
    std::string completes_arguments{};
};

// Describes `drover` from the command tables in agent/cli.
[[nodiscard]] Program describe_drover();
// Describes `sim` from its argument parser.
[[nodiscard]] Program describe_sim();

}  // namespace drover::manual
