#include "drivers/shared/alloc_exec/client.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sys/eventfd.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <thread>

#include "drivers/shared/alloc_exec/command.hpp"
#include "io/os/processes/spawn.hpp"

namespace drover::drivers {
namespace {

constexpr int start_timeout_ms = 20'000;
constexpr std::size_t read_size = std::size_t{64} << 10;
constexpr std::string_view end_of_input = "\x04";  // Ctrl-D

struct Helper {
    UniqueFd socket;
    pid_t pid = 0;
};

Result<Helper> spawn(const std::vector<std::string>& command) {
    std::array<int, 2> ends{};
    if (::socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends.data()) != 0)
        return fail_errno("cannot make", "a socket", errno);
    Helper helper{UniqueFd{ends[0]}, 0};
    const UniqueFd its{ends[1]};
    const auto pid = spawn_program({command, {its.get(), Spawn::null_device, Spawn::null_device}},
                                   "the exec helper");
    if (!pid) return tl::unexpected{pid.error()};
    helper.pid = *pid;
    return helper;
}

Result<Packet> report_of_start(const Helper& helper) {
    pollfd waited{helper.socket.get(), POLLIN, 0};
    if (::poll(&waited, 1, start_timeout_ms) == 0)
        return fail(Errc::timed_out, "the command did not start in time");
    return receive_with(helper.socket.get());
}

class HelperSession : public ExecSession {
public:
    HelperSession(Helper helper, std::vector<UniqueFd> streams, ExecReceiver receiver)
        : helper_{std::move(helper)},
          tty_{streams.size() == 1},
          receiver_{std::move(receiver)},
          stop_{::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)} {
        input_ = std::move(streams[0]);
        if (tty_) {
            outputs_[0].reset(::fcntl(input_.get(), F_DUPFD_CLOEXEC, 0));
        } else {
            outputs_[0] = std::move(streams[1]);
            outputs_[1] = std::move(streams[2]);
        }
        for (const UniqueFd* end : {&input_, &outputs_[0], &outputs_[1]}) {
            if (end->valid()) ::fcntl(end->get(), F_SETFL, O_NONBLOCK);
        }
        reader_ = std::thread{[this] { read(); }};
    }

    ~HelperSession() override {
        interrupt();
        reader_.join();
        helper_.socket.reset();  // closing the socket makes the helper kill the command
        wait_for_child(helper_.pid);
    }

    void write(std::string_view input) override {
        while (!input.empty() && input_.valid()) {
            std::array<pollfd, 2> waited{{{input_.get(), POLLOUT, 0}, {stop_.get(), POLLIN, 0}}};
            if (::poll(waited.data(), waited.size(), -1) < 0 && errno == EINTR) continue;
            if (waited[1].revents != 0) return;
            const ssize_t count = ::write(input_.get(), input.data(), input.size());
            if (count < 0 && (errno == EINTR || errno == EAGAIN)) continue;
            if (count < 0) return input_.reset();  // the command has closed its stdin
            ended_line_ = input[static_cast<std::size_t>(count) - 1] == '\n';
            input.remove_prefix(static_cast<std::size_t>(count));
        }
    }

    // A terminal cannot be half-closed, so send Ctrl-D. It means EOF only at the start of a line.
    void close_input() override {
        if (!tty_) return input_.reset();
        if (!ended_line_) write(end_of_input);
        write(end_of_input);
    }

    void interrupt() override {
        const std::uint64_t one = 1;
        (void)!::write(stop_.get(), &one, sizeof one);
    }

    void resize(int rows, int columns) override {
        winsize size{};
        size.ws_row = static_cast<unsigned short>(rows);
        size.ws_col = static_cast<unsigned short>(columns);
        if (tty_) ::ioctl(outputs_[0].get(), TIOCSWINSZ, &size);
    }

private:
    void read() {
        std::array<pollfd, 4> waited{{{outputs_[0].get(), POLLIN, 0},
                                      {outputs_[1].get(), POLLIN, 0},
                                      {helper_.socket.get(), POLLIN, 0},
                                      {stop_.get(), POLLIN, 0}}};
        while (true) {
            if (::poll(waited.data(), waited.size(), -1) < 0 && errno == EINTR) continue;
            if (waited[3].revents != 0) return;
            bool came = false;
            for (std::size_t i = 0; i < outputs_.size(); ++i) {
                if (waited[i].revents != 0) came = take(waited[i], i == 1) || came;
            }
            // Report the exit only after all of the command's output has been read.
            if (waited[2].revents != 0 && !came) return report_exit();
        }
    }

    // Forwards available output. Returns false if there was none.
    bool take(pollfd& from, bool is_error) {
        const ssize_t count = ::read(from.fd, buffer_.data(), buffer_.size());
        if (count > 0) {
            receiver_.on_output({buffer_.data(), static_cast<std::size_t>(count)}, is_error);
            return true;
        }
        // Reading a terminal fails once no process has its other end open.
        if (count == 0 || (errno != EAGAIN && errno != EINTR)) from = {-1, 0, 0};
        return false;
    }

    void report_exit() {
        const auto last = receive_with(helper_.socket.get());
        const bool reported = last && !last->bytes.empty();
        receiver_.on_end(reported ? parse_outcome(last->bytes)
                                  : fail(Errc::internal,
                                         "the command was killed together with its exec helper"));
    }

    Helper helper_;
    const bool tty_;
    const ExecReceiver receiver_;
    const UniqueFd stop_;
    UniqueFd input_;
    std::array<UniqueFd, 2> outputs_;
    bool ended_line_ = true;
    std::array<char, read_size> buffer_{};
    std::thread reader_;
};

}  // namespace

Result<std::unique_ptr<ExecSession>> exec_in_task(const std::vector<std::string>& command,
                                                  const ProcessId& task, const ProcessId& executor,
                                                  const ExecCommand& wanted,
                                                  ExecReceiver receiver) {
    const std::string order = ExecHelperRequest{task, executor, wanted}.encode();
    if (order.size() > exec_packet_max)
        return fail(Errc::invalid_argument, "the command and its arguments are too long");
    auto helper = spawn(command);
    if (!helper) return tl::unexpected{helper.error()};
    (void)send_with(helper->socket.get(), order, {});
    auto started = report_of_start(*helper);
    if (started && !started->descriptors.empty()) {
        return std::make_unique<HelperSession>(std::move(*helper), std::move(started->descriptors),
                                               std::move(receiver));
    }
    helper->socket.reset();
    wait_for_child(helper->pid);
    if (!started) return tl::unexpected{started.error()};
    if (started->bytes.empty()) return fail(Errc::internal, "the exec helper was killed");
    return parse_outcome(started->bytes).and_then([](int) -> Result<std::unique_ptr<ExecSession>> {
        return fail(Errc::corrupt, "the exec helper returned no streams");
    });
}

}  // namespace drover::drivers
