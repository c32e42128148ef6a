// Shows the agent's arguments without their secrets. See own_process.hpp.
#include <algorithm>
#include <cctype>
#include <utility>

#include "agent/debug/own_process.hpp"
#include "io/os/process.hpp"

namespace drover::agent {

bool names_secret(std::string_view name) {
    std::string lower{name};
    std::ranges::transform(lower, lower.begin(),
                           [](unsigned char c) { return static_cast<char>(std::tolower(c)); });
    for (const char* const part :
         {"token", "secret", "pass", "key", "auth", "credential", "license", "encrypt"}) {
        if (lower.contains(part)) return true;
    }
    return false;
}

std::string own_command_line() {
    std::string shown;
    bool is_secret = false;
    for (std::string argument : os::own_arguments()) {
        if (std::exchange(is_secret, false)) argument = redacted_text;
        const std::size_t equals = argument.find('=');
        if (argument.starts_with('-') && names_secret(argument.substr(0, equals))) {
            is_secret = equals == std::string::npos;
            if (!is_secret) argument = argument.substr(0, equals + 1) + redacted_text;
        }
        if (!shown.empty()) shown += '\0';
        shown += argument;
    }
    return shown;
}

}  // namespace drover::agent
