#include "io/os/terminal.hpp"

#include <poll.h>
#include <sys/ioctl.h>
#include <termios.h>

#include <array>
#include <cerrno>
#include <csignal>

#include "io/os/unix/system_calls.hpp"

namespace drover::os {

bool is_terminal(int descriptor) { return ::isatty(descriptor) != 0; }

void write_output(int descriptor, std::string_view bytes) {
    while (!bytes.empty()) {
        const ssize_t count = ::write(descriptor, bytes.data(), bytes.size());
        if (count < 0 && errno == EAGAIN) {
            pollfd room{descriptor, POLLOUT, 0};
            ::poll(&room, 1, -1);
        }
        if (count < 0 && errno != EINTR && errno != EAGAIN) return;
        if (count > 0) bytes.remove_prefix(static_cast<std::size_t>(count));
    }
}

std::optional<TerminalSize> terminal_size() {
    winsize size{};
    for (const int terminal : {STDOUT_FILENO, STDIN_FILENO}) {
        if (::ioctl(terminal, TIOCGWINSZ, &size) == 0 && size.ws_row > 0)
            return TerminalSize{size.ws_row, size.ws_col};
    }
    return std::nullopt;
}

std::shared_ptr<void> enter_raw_mode() {
    termios before{};
    if (::tcgetattr(STDIN_FILENO, &before) != 0) return nullptr;
    termios raw = before;
    ::cfmakeraw(&raw);
    ::tcsetattr(STDIN_FILENO, TCSADRAIN, &raw);
    return {nullptr, [before](void*) { ::tcsetattr(STDIN_FILENO, TCSADRAIN, &before); }};
}

struct InputWatch::State {
    int signals{};
    std::array<int, 2> stop{-1, -1};  // a pipe
    std::array<char, std::size_t{64} << 10> buffer{};
};

InputWatch::InputWatch(bool catches_signals) : state_{std::make_shared<State>()} {
    sigset_t caught;
    sigemptyset(&caught);
    sigaddset(&caught, SIGWINCH);
    if (catches_signals) {
        for (const int number : {SIGINT, SIGTERM, SIGHUP, SIGQUIT}) sigaddset(&caught, number);
    }
    ::pthread_sigmask(SIG_BLOCK, &caught, nullptr);
    state_->signals = watch_signals(caught);
    (void)!::pipe(state_->stop.data());
    for (const int end : state_->stop) ::fcntl(end, F_SETFD, FD_CLOEXEC);
}

InputWatch::~InputWatch() {
    ::close(state_->signals);
    for (const int end : state_->stop) ::close(end);
}

InputWatch::Event InputWatch::next(bool reads_input) {
    using Kind = Event::Kind;
    while (true) {
        const auto [has_input, has_signal, is_stopped] = wait_until_readable(
            {reads_input ? STDIN_FILENO : -1, state_->signals, state_->stop[0]});
        if (is_stopped) return {Kind::stopped};
        if (const int number = has_signal ? take_signal(state_->signals) : 0; number != 0)
            return {number == SIGWINCH ? Kind::resized : Kind::signalled, {}, number};
        if (!has_input) continue;
        const ssize_t count = ::read(STDIN_FILENO, state_->buffer.data(), state_->buffer.size());
        if (count > 0)
            return {Kind::input, {state_->buffer.data(), static_cast<std::size_t>(count)}};
        if (count == 0 || (errno != EINTR && errno != EAGAIN)) return {Kind::end_of_input};
    }
}

void InputWatch::stop() { write_output(state_->stop[1], "x"); }

}  // namespace drover::os
