// Commands and how they are found. A command gets its parsed flags and returns its exit code; it
// prints results to standard output and errors to standard error.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "agent/cli/api_client.hpp"
#include "agent/cli/command_error.hpp"
#include "agent/cli/flags.hpp"

namespace drover::agent::cli {

struct Invocation {
    const Flags& flags;
    ApiClient* api;  // null for commands that work alone

    [[nodiscard]] const std::vector<std::string>& arguments() const { return flags.positional(); }
};

struct Command {
    struct Count {
        std::size_t min, max;
    };
    // Reads how many arguments a usage line shows: <required>, [optional], and ... for any number.
    [[nodiscard]] static Count count_in(std::string_view usage);

    std::vector<std::string_view> names;  // "job run", "run"
    std::string_view usage{"[options]"};  // "[options] <path>"
    std::string_view summary;             // one line for lists
    std::string_view topic{};             // what a noun with many commands lists it under
    std::string_view help{};              // what else is worth knowing
    std::string_view exits{};             // "0 done, 1 error, 2 …", where there is more than that
    std::vector<FlagSpec> flags{};
    Count arguments{count_in(usage)};
    int (*run)(const Invocation&);
    bool uses_api = true;
    bool runs_another = false;  // what follows the first argument is another program's
    int error_code = 1;         // for usage errors and a CommandError
};

// The first word of commands: "job" of "job run" and "job status".
struct Noun {
    std::string_view name;
    std::string_view summary;                // what its commands are for
    std::vector<std::string_view> topics{};  // of those that have one, in order
    bool is_minor{};                         // the overview only names it
};

// Both in the order in which a newcomer needs them.
[[nodiscard]] const std::vector<Noun>& nouns();
[[nodiscard]] const std::vector<Command>& commands();
[[nodiscard]] std::string_view noun_of(const Command& command);
// Its own and, if it talks to an agent, the general ones.
[[nodiscard]] std::vector<FlagSpec> flags_of(const Command& command);

// The command whose name is the longest beginning of the arguments, and how many of them name it.
struct Found {
    const Command* command{};
    std::size_t words{};
};
[[nodiscard]] Found find_command(const std::vector<std::string>& arguments);

// The whole program: finds the command, answers -h and -version, runs it.
int run_command_line(const std::vector<std::string>& arguments);

// The command of this name, on behalf of another one.
int run_named(std::string_view name, const Invocation& invocation);

// "Error …" to standard error; returns the code.
int report_error(const std::string& message, int code = 1);
// Returns `code`, or `error_code` if some of the standard output was lost. A script that redirects
// a secret or a log must learn that its file is incomplete.
[[nodiscard]] int check_output(int code, int error_code = 1);
// Returns the exit code of `action`, or prints its CommandError and returns `error_code`.
int reporting_errors(int error_code, const std::function<int()>& action);
// Asks on the terminal, unless -yes says it already.
[[nodiscard]] bool confirms(const Invocation& invocation, const std::string& question);
// Writes a new file, says so, and returns the exit code.
int write_example(const std::string& noun, const std::string& name, const std::string& text);
// Pretty JSON to standard output.
int print(const schema::JsonValue& json);
// As -json or -t ask for it, and the exit code; none where neither does.
std::optional<int> print_as_asked(const Invocation& invocation, const schema::JsonValue& json);

int version(const Invocation& invocation);

}  // namespace drover::agent::cli
