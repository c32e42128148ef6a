// The user's terminal and desktop.
#pragma once

#include <unistd.h>

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace drover::os {

[[nodiscard]] bool is_terminal(int descriptor);
// Writes all bytes, even to a non-blocking descriptor. Errors are ignored.
void write_output(int descriptor, std::string_view bytes);

struct TerminalSize {
    int rows{}, columns{};
    friend bool operator==(const TerminalSize&, const TerminalSize&) = default;
};
[[nodiscard]] std::optional<TerminalSize> terminal_size();

// Puts the terminal into raw mode until the result is released.
[[nodiscard]] std::shared_ptr<void> enter_raw_mode();

// Waits for the standard input, for a new size of the terminal, and for signals.
class InputWatch {
public:
    struct Event {
        enum class Kind : std::uint8_t { input, end_of_input, resized, signalled, stopped };
        Kind kind{};
        std::string bytes{};
        int signal{};
    };

    // With `catches_signals`, a signal becomes an event and cannot end the process in raw mode.
    // Threads that call next() must start later.
    explicit InputWatch(bool catches_signals);
    ~InputWatch();
    InputWatch(const InputWatch&) = delete;
    InputWatch& operator=(const InputWatch&) = delete;

    [[nodiscard]] Event next(bool reads_input);
    // Any thread may call this. Every later event is `stopped`.
    void stop();

private:
    struct State;
    std::shared_ptr<State> state_;
};

// The command that opens a URL, which is appended to it, in the user's browser.
[[nodiscard]] std::vector<std::string> browser_command();
[[nodiscard]] bool has_desktop();

}  // namespace drover::os
