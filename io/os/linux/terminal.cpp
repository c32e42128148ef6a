// See io/os/terminal.hpp.
#include "io/os/terminal.hpp"

#include <poll.h>
#include <sys/eventfd.h>
#include <sys/ioctl.h>
#include <sys/signalfd.h>
#include <termios.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <cstdlib>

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
    int signals{}, stop{};
    std::array<char, std::size_t{64} << 10> buffer{};
};

InputWatch::InputWatch(bool catches_signals) : state_{std::make_shared<State>()} {
    sigset_t caught;
    ::sigemptyset(&caught);
    ::sigaddset(&caught, SIGWINCH);
    if (catches_signals) {
        for (const int number : {SIGINT, SIGTERM, SIGHUP, SIGQUIT}) ::sigaddset(&caught, number);
    }
    ::pthread_sigmask(SIG_BLOCK, &caught, nullptr);
    state_->signals = ::signalfd(-1, &caught, SFD_CLOEXEC | SFD_NONBLOCK);
    state_->stop = ::eventfd(0, EFD_CLOEXEC);
}

InputWatch::~InputWatch() {
    ::close(state_->signals);
    ::close(state_->stop);
}

InputWatch::Event InputWatch::next(bool reads_input) {
    using Kind = Event::Kind;
    while (true) {
        std::array<pollfd, 3> waited{{{reads_input ? STDIN_FILENO : -1, POLLIN, 0},
                                      {state_->signals, POLLIN, 0},
                                      {state_->stop, POLLIN, 0}}};
        if (::poll(waited.data(), waited.size(), -1) < 0 && errno == EINTR) continue;
        if (waited[2].revents != 0) return {Kind::stopped};
        signalfd_siginfo signal{};
        if (waited[1].revents != 0 && ::read(state_->signals, &signal, sizeof signal) > 0) {
            const auto number = static_cast<int>(signal.ssi_signo);
            return {number == SIGWINCH ? Kind::resized : Kind::signalled, {}, number};
        }
        if (waited[0].revents == 0) continue;
        const ssize_t count = ::read(STDIN_FILENO, state_->buffer.data(), state_->buffer.size());
        if (count > 0)
            return {Kind::input, {state_->buffer.data(), static_cast<std::size_t>(count)}};
        if (count == 0 || (errno != EINTR && errno != EAGAIN)) return {Kind::end_of_input};
    }
}

void InputWatch::stop() { (void)::eventfd_write(state_->stop, 1); }

std::vector<std::string> browser_command() { return {"xdg-open"}; }

bool has_desktop() {
    return std::getenv("DISPLAY") != nullptr || std::getenv("WAYLAND_DISPLAY") != nullptr;
}

}  // namespace drover::os
