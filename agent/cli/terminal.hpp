// Controls the local terminal while keystrokes are forwarded to a remote command.
#pragma once

#include <termios.h>

#include <optional>
#include <string>
#include <string_view>

namespace drover::agent::cli {

// Puts the terminal into raw mode, and restores its settings on destruction.
class RawTerminal {
public:
    RawTerminal();
    ~RawTerminal();
    RawTerminal(const RawTerminal&) = delete;
    RawTerminal& operator=(const RawTerminal&) = delete;

private:
    std::optional<termios> before_;
};

struct TerminalSize {
    int rows{}, columns{};
};
[[nodiscard]] std::optional<TerminalSize> terminal_size();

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
