// Watches the keystrokes that are forwarded to a remote command.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace drover::agent::cli {

// Detects the escape sequence at the start of a line: "~." ends the session, and "~~" sends one
// "~".
class Escapes {
public:
    explicit Escapes(std::optional<char> escape) : escape_{escape} {}

    // Returns the bytes to send for the typed input, or nullopt if the session must end.
    [[nodiscard]] std::optional<std::string> pass(std::string_view typed);

private:
    const std::optional<char> escape_;
    bool begins_line_ = true;
    bool escaped_ = false;  // the last character was the escape character and is not sent yet
};

}  // namespace drover::agent::cli
