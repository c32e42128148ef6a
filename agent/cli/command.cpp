#include "agent/cli/command.hpp"

#include <algorithm>
#include <cerrno>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iostream>

#include "agent/cli/complete.hpp"
#include "agent/cli/help.hpp"
#include "agent/cli/input_text.hpp"
#include "agent/cli/text/go_template.hpp"
#include "agent/cli/text/output.hpp"
#include "agent/cli/unsupported_commands.hpp"
#include "agent/cli/web_ui.hpp"
#include "agent/config/release.hpp"
#include "engine/base/near.hpp"
#include "io/os/process.hpp"

namespace drover::agent::cli {
namespace {

constexpr int no_command = 127;  // as Nomad's exits where no whole command was given

bool is_help(const std::string& argument) {
    return argument == "-h" || argument == "-help" || argument == "--help" || argument == "--h";
}

// After `before`, such as "job ", stood a word that no command has there.
std::vector<std::string> near_commands(const std::string& before, const std::string& wrong) {
    std::vector<std::string> words, elsewhere;
    for (const Command& command : commands()) {
        const std::string_view main = command.names.front();
        if (main == std::string{noun_of(command)} + " " + wrong) elsewhere.emplace_back(main);
        for (const std::string_view name : command.names) {
            if (!name.starts_with(before)) continue;
            const std::string word{
                name.substr(before.size(), name.find(' ', before.size()) - before.size())};
            if (std::ranges::find(words, word) == words.end()) words.push_back(word);
        }
    }
    std::vector<std::string> similar = near_names(wrong, words);
    for (std::string& one : similar) one = before + one;
    return similar.empty() && elsewhere.size() == 1 ? elsewhere : similar;
}

// One line: what does not exist, what was meant, and where to read on.
int report_unknown(const std::string& what, const std::vector<std::string>& similar,
                   const std::string& help, int code) {
    std::string guess;
    for (const std::string& one : similar)
        guess += (guess.empty() ? " Did you mean \"" : "\" or \"") + one;
    if (!guess.empty()) guess += "\"?";
    return report_error(what + "." + guess + " `" + help + "` lists all.", code);
}

bool begins_command(const std::string& words) {
    return std::ranges::any_of(
        commands(), [&](const Command& one) { return one.names.front().starts_with(words + " "); });
}

// Not a command, but perhaps the beginning of some: "job", "operator raft".
int explain(const std::vector<std::string>& arguments) {
    std::string words;
    for (const std::string& one : arguments) {
        const std::string longer = words + (words.empty() ? "" : " ") + one;
        if (is_help(one)) {
            print_commands_of(std::cout, words);
            return 0;
        }
        if (!begins_command(longer)) {
            const std::string before = words + (words.empty() ? "" : " ");
            return report_unknown("drover " + longer + ": no such command",
                                  near_commands(before, one),
                                  "drover " + (words.empty() ? "help" : words), no_command);
        }
        words = longer;
    }
    print_commands_of(std::cerr, words);
    return no_command;
}

int usage_error(const Command& command, const std::string& message) {
    const std::string name = "drover " + std::string{command.names.front()};
    return report_error(name + ": " + message + (message.ends_with('?') ? "" : ".") + " `" + name +
                            " -help` says more.",
                        command.error_code);
}

// Whoever names a certificate expects an encrypted connection.
void warn_of_idle_settings(const Flags& flags, const std::string& address) {
    if (!address.starts_with("http://")) return;
    for (const FlagSpec& flag : client_flags()) {
        const bool is_for_tls = flag.name.starts_with("ca-") || flag.name.starts_with("client-") ||
                                flag.name.starts_with("tls-") || flag.name == "insecure";
        if (!is_for_tls) continue;
        const bool is_flag = flags.value(flag.name) != nullptr;
        const char* const variable = std::getenv(std::string{flag.variable}.c_str());
        if (!is_flag && (variable == nullptr || *variable == '\0')) continue;
        std::cerr << "Warning: " << (is_flag ? "-" : "") << (is_flag ? flag.name : flag.variable)
                  << " has no effect, because the address does not begin with https://\n";
        return;
    }
}

// What is ours ends with "--", where the rest belongs to a program that the command runs.
std::vector<std::string> apart(const Command& command, std::vector<std::string> arguments) {
    if (!command.runs_another) return arguments;
    const std::size_t own = own_arguments(flags_of(command), arguments);
    const auto rest = arguments.begin() + static_cast<std::ptrdiff_t>(own);
    if (own > 0 && (rest == arguments.end() || *rest != "--")) arguments.insert(rest, "--");
    return arguments;
}

int run(const Command& command, const std::vector<std::string>& arguments) {
    const std::vector<FlagSpec> known = flags_of(command);
    const auto flags = Flags::parse(known, arguments);
    if (!flags) return usage_error(command, flags.error().message);
    if (const auto valid = check_argument_text(command, *flags); !valid)
        return usage_error(command, valid.error().message);
    for (const FlagSpec& flag : known) {
        if (flag.help.empty() && flags->value(flag.name) != nullptr)
            std::cerr << "Warning: -" << flag.name << " has no effect in this release\n";
    }
    const std::size_t count = flags->positional().size();
    if (count < command.arguments.min || count > command.arguments.max) {
        return usage_error(command, command.usage.empty() || command.arguments.max == 0
                                        ? "takes no arguments"
                                        : "takes " + std::string{command.usage});
    }
    if (!command.uses_api)
        return reporting_errors(command.error_code, [&] { return command.run({*flags, nullptr}); });
    auto api = ApiClient::create(*flags);
    if (!api)
        return report_error("Error initializing client: " + api.error().message,
                            command.error_code);
    warn_of_idle_settings(*flags, api->address());
    const int code =
        reporting_errors(command.error_code, [&] { return command.run({*flags, &*api}); });
    if (code != command.error_code && std::ranges::count(known, "ui", &FlagSpec::name) != 0)
        offer_web_ui(command, {*flags, &*api});
    return code;
}

}  // namespace

Command::Count Command::count_in(std::string_view usage) {
    Count count{};
    int depth = 0;
    for (std::size_t i = 0; i < usage.size(); ++i) {
        const bool opens = usage[i] == '<' || usage[i] == '[';
        if (opens && depth == 0 && !usage.substr(i).starts_with("[options]")) {
            ++count.max;
            if (usage[i] == '<') ++count.min;
        }
        if (opens) ++depth;
        if (usage[i] == '>' || usage[i] == ']') --depth;
    }
    if (usage.find("...") != std::string_view::npos) count.max = SIZE_MAX;
    return count;
}

int run_command_line(const std::vector<std::string>& arguments) {
    const EscapedOutput escaped;
    if (arguments.empty()) {
        print_overview(std::cerr);
        return no_command;
    }
    if (is_help(arguments[0]) || arguments[0] == "help") {
        if (arguments.size() == 1) {
            print_overview(std::cout);
            return 0;
        }
        std::vector<std::string> rest{arguments.begin() + 1, arguments.end()};
        rest.emplace_back("-help");
        return run_command_line(rest);
    }
    if (arguments[0] == "-v" || arguments[0] == "-version" || arguments[0] == "--version") {
        return run_command_line({"version"});
    }
    if (arguments[0] == "complete") return complete_ids({arguments.begin() + 1, arguments.end()});
    if (const auto refusal = refusal_of(arguments)) {
        if (std::ranges::none_of(arguments, is_help)) return report_error(*refusal);
        std::cout << *refusal << "\n";
        return 0;
    }
    const Found found = find_command(arguments);
    if (found.command == nullptr) return explain(arguments);
    const std::vector<std::string> rest =
        apart(*found.command,
              {arguments.begin() + static_cast<std::ptrdiff_t>(found.words), arguments.end()});
    if (std::any_of(rest.begin(), std::find(rest.begin(), rest.end(), "--"), is_help)) {
        print_help(std::cout, *found.command);
        return 0;
    }
    return check_output(run(*found.command, rest), found.command->error_code);
}

int report_error(const std::string& message, int code) {
    std::cerr << message << "\n";
    return code;
}

int check_output(int code, int error_code) {
    if (std::fflush(stdout) == 0 && std::ferror(stdout) == 0) return code;
    return report_error("Error writing to standard output: its disk is full, or its pipe is closed",
                        error_code);
}

int reporting_errors(int error_code, const std::function<int()>& action) {
    try {
        return action();
    } catch (const CommandError& error) {
        return report_error(error.message, error_code);
    }
}

bool confirms(const Invocation& invocation, const std::string& question) {
    if (invocation.flags.on("yes")) return true;
    std::cout << question << " [y/N] " << std::flush;
    std::string answer;
    std::getline(std::cin, answer);
    return answer == "y" || answer == "Y" || answer == "yes";
}

int write_example(const std::string& noun, const std::string& name, const std::string& text) {
    if (std::ifstream{name})
        return report_error("'" + name + "' already exists; remove it or give another name");
    std::ofstream out{name};
    if (!(out << text).flush())
        return report_error("Failed to write '" + name + "'; check that the directory is writable");
    std::cout << "Example " << noun << " written to " << name << "\n";
    return 0;
}

int print(const schema::JsonValue& json) {
    raw_output() << json_for_terminal(schema::print_json(json, true));
    return 0;
}

std::optional<int> print_as_asked(const Invocation& invocation, const schema::JsonValue& json) {
    const std::string* const text = invocation.flags.value("t");
    const bool plain = invocation.flags.on("json");
    if (text == nullptr) return plain ? std::optional{print(json)} : std::nullopt;
    if (plain) return report_error("-json and -t exclude each other; leave one of them out");
    const auto rendered = render_template(*text, json);
    if (!rendered) return report_error("-t: " + rendered.error().message);
    raw_output() << *rendered << "\n";
    return 0;
}

int version(const Invocation&) {
    // Scripts that call a link named nomad take the first line for Nomad's version.
    const std::vector<std::string> words = os::own_arguments();
    if (!words.empty() && std::filesystem::path{words.front()}.stem() == "nomad") {
        std::cout << "Nomad v" << claimed_version << "\nDrover v" << release << "\n";
        return 0;
    }
    std::cout << "Drover v" << release << "\nSpeaks Nomad v" << claimed_version << "\n";
    return 0;
}

}  // namespace drover::agent::cli
