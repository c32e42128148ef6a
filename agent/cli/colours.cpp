// Implements colours.hpp.
#include "agent/cli/colours.hpp"

#include <algorithm>
#include <cstdlib>

#include "engine/base/text.hpp"
#include "io/os/terminal.hpp"

namespace drover::agent::cli {
namespace {

bool is_set(const char* variable) {
    const char* const value = std::getenv(variable);
    return value != nullptr && *value != '\0';
}

bool uses_colours(const Flags& flags) {
    if (flags.on("no-color") || is_set("NOMAD_CLI_NO_COLOR")) return false;
    if (flags.on("force-color") || is_set("NOMAD_CLI_FORCE_COLOR")) return true;
    return os::is_terminal(STDOUT_FILENO) && !is_set("NO_COLOR");
}

}  // namespace

std::string painted(const Flags& flags, Colour colour, const std::string& words) {
    std::string escaped = escaped_for_terminal(words);
    if (!uses_colours(flags)) return escaped;
    return "\033[" + std::to_string(static_cast<int>(colour)) + "m" + escaped + "\033[0m";
}

std::string painted_diff(const Flags& flags, const std::string& diff) {
    std::string out;
    for (std::size_t at = 0; at < diff.size();) {
        const std::size_t end = std::min(diff.find('\n', at), diff.size() - 1) + 1;
        std::string line = escaped_for_terminal(diff.substr(at, end - at), Lines::keep);
        const std::size_t first = std::min(line.find_first_not_of(' '), line.size());
        const std::string sign = line.substr(first, line.find(' ', first) - first);
        if (sign == "+" || sign == "-" || sign == "+/-") {
            const Colour colour = sign == "+"   ? Colour::green
                                  : sign == "-" ? Colour::red
                                                : Colour::yellow;
            line.replace(first, sign.size(), painted(flags, colour, sign));
        }
        out += line;
        at = end;
    }
    return out;
}

}  // namespace drover::agent::cli
