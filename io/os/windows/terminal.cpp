#include "io/os/terminal.hpp"

#include <condition_variable>
#include <mutex>
#include <thread>

#include "io/os/file.hpp"
#include "io/os/windows/win32.hpp"

namespace drover::os {
namespace {

// A console tells of a new size only in its input, which the reader consumes.
constexpr Duration size_interval = std::chrono::milliseconds{200};

// Returns an empty string at the end of the input.
std::string read_input() {
    if (is_terminal(STDIN_FILENO)) {
        std::wstring keys(4096, L'\0');
        DWORD count = 0;
        ::ReadConsoleW(handle_of(STDIN_FILENO), keys.data(), static_cast<DWORD>(keys.size()),
                       &count, nullptr);
        return to_utf8({keys.data(), count});
    }
    std::string bytes(std::size_t{64} << 10, '\0');
    const ssize_t count = read_some(STDIN_FILENO, bytes.data(), bytes.size());
    bytes.resize(count > 0 ? static_cast<std::size_t>(count) : 0);
    return bytes;
}

}  // namespace

// isatty() would take NUL for a terminal.
bool is_terminal(int descriptor) {
    DWORD mode = 0;
    return ::GetConsoleMode(handle_of(descriptor), &mode) != 0;
}

void write_output(int descriptor, std::string_view bytes) {
    while (!bytes.empty()) {
        const ssize_t count = write_some(descriptor, bytes.data(), bytes.size());
        if (count <= 0) return;
        bytes.remove_prefix(static_cast<std::size_t>(count));
    }
}

std::optional<TerminalSize> terminal_size() {
    CONSOLE_SCREEN_BUFFER_INFO info{};
    if (!::GetConsoleScreenBufferInfo(handle_of(STDOUT_FILENO), &info)) return std::nullopt;
    return TerminalSize{info.srWindow.Bottom - info.srWindow.Top + 1,
                        info.srWindow.Right - info.srWindow.Left + 1};
}

std::shared_ptr<void> enter_raw_mode() {
    DWORD before = 0;
    if (!::GetConsoleMode(handle_of(STDIN_FILENO), &before)) return nullptr;
    constexpr DWORD cooked = ENABLE_LINE_INPUT | ENABLE_ECHO_INPUT | ENABLE_PROCESSED_INPUT;
    ::SetConsoleMode(handle_of(STDIN_FILENO), (before & ~cooked) | ENABLE_VIRTUAL_TERMINAL_INPUT);
    return {nullptr, [before](void*) { ::SetConsoleMode(handle_of(STDIN_FILENO), before); }};
}

struct InputWatch::State {
    // Windows cannot wait for a pipe, so a thread reads. It may outlive the watch.
    void read() {
        for (bool has_more = true; has_more;) {
            std::string bytes = read_input();
            has_more = !bytes.empty();
            std::unique_lock lock{mutex};
            changed.wait(lock, [this] { return !input || is_stopped; });
            if (is_stopped) return;
            input = std::move(bytes);
            changed.notify_all();
        }
    }

    std::mutex mutex;  // guards the members below
    std::condition_variable changed;
    std::optional<std::string> input;
    std::optional<TerminalSize> size = terminal_size();
    bool is_reading{}, is_stopped{};
};

// In raw mode, Ctrl-C is input. So no signal needs to be caught.
InputWatch::InputWatch(bool /*catches_signals*/) : state_{std::make_shared<State>()} {}

InputWatch::~InputWatch() { stop(); }

InputWatch::Event InputWatch::next(bool reads_input) {
    using Kind = Event::Kind;
    std::unique_lock lock{state_->mutex};
    if (reads_input && !std::exchange(state_->is_reading, true))
        std::thread{&State::read, state_}.detach();
    while (!state_->is_stopped) {
        if (reads_input && state_->input) {
            std::string bytes = *std::exchange(state_->input, std::nullopt);
            state_->changed.notify_all();
            return {bytes.empty() ? Kind::end_of_input : Kind::input, std::move(bytes)};
        }
        if (const auto now = terminal_size(); std::exchange(state_->size, now) != now)
            return {Kind::resized};
        state_->changed.wait_for(lock, size_interval);
    }
    return {Kind::stopped};
}

void InputWatch::stop() {
    const std::lock_guard lock{state_->mutex};
    state_->is_stopped = true;
    state_->changed.notify_all();
}

std::vector<std::string> browser_command() {
    return {system_folder() + "/rundll32.exe", "url.dll,FileProtocolHandler"};
}

bool has_desktop() { return true; }

}  // namespace drover::os
