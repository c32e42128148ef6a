#include "drivers/shared/alloc_exec/command.hpp"

#include <fcntl.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstring>

#include "drivers/shared/isolation/process_context.hpp"
#include "drivers/shared/os/saved_environment.hpp"
#include "io/os/processes/spawn.hpp"

namespace drover::drivers {
namespace {

constexpr std::size_t descriptors_max = 3;

// Holds both ends of the command's standard streams.
struct Streams {
    std::vector<UniqueFd> ours;
    std::array<UniqueFd, 3> its;  // the command's ends; a terminal uses only the first
};

// The pipes are owned by `user`, who could not open /dev/stdout otherwise.
Result<Streams> make_pipes(uid_t user) {
    Streams made;
    for (std::size_t i = 0; i < made.its.size(); ++i) {
        Pipe pipe = make_pipe();
        if (!pipe.reads.valid()) return fail_errno("cannot make", "a pipe", errno);
        if (::geteuid() == 0) (void)!::fchown(pipe.reads.get(), user, static_cast<gid_t>(-1));
        const bool is_input = i == 0;
        made.its[i] = std::move(is_input ? pipe.reads : pipe.writes);
        made.ours.push_back(std::move(is_input ? pipe.writes : pipe.reads));
    }
    return made;
}

// Opens a pty master and verifies the device number, since the task may have replaced the path.
UniqueFd open_terminals(const char* path) {
    UniqueFd master{::open(path, O_RDWR | O_NOCTTY | O_CLOEXEC | O_NONBLOCK)};
    struct stat info{};
    const bool is_master = master.valid() && ::fstat(master.get(), &info) == 0 &&
                           S_ISCHR(info.st_mode) && info.st_rdev == ::makedev(5, 2);
    return is_master ? std::move(master) : UniqueFd{};
}

// Allocates a pty in the task's /dev, so that programs in the task can open it by name. Falls back
// to the host's pty if the task has no /dev/ptmx.
Result<Streams> make_terminal(UniqueFd of_host, uid_t user) {
    UniqueFd master = open_terminals("/dev/pts/ptmx");
    if (!master.valid()) master = open_terminals("/dev/ptmx");
    if (!master.valid()) master = std::move(of_host);
    int locked = 0;
    if (!master.valid() || ::ioctl(master.get(), TIOCSPTLCK, &locked) != 0)
        return fail_errno("cannot make", "a terminal", errno);
    Streams made;
    made.its[0].reset(::ioctl(master.get(), TIOCGPTPEER, O_RDWR | O_NOCTTY | O_CLOEXEC));
    if (!made.its[0].valid()) return fail_errno("cannot open", "the new terminal", errno);
    if (::geteuid() == 0) (void)::fchown(made.its[0].get(), user, static_cast<gid_t>(-1));
    made.ours.push_back(std::move(master));
    return made;
}

Result<void> connect(const Streams& streams, bool tty) {
    if (tty && ::ioctl(streams.its[0].get(), TIOCSCTTY, 0) != 0)
        return fail_errno("cannot take", "the new terminal", errno);
    for (int i = 0; i < 3; ++i) {
        const UniqueFd& end = streams.its[tty ? 0 : static_cast<std::size_t>(i)];
        if (::dup2(end.get(), i) < 0) return fail_errno("cannot connect", "the streams", errno);
    }
    return {};
}

Result<void> run_program(const ExecHelperRequest& order, std::vector<std::string> environment) {
    const bool names_terminal =
        std::any_of(environment.begin(), environment.end(),
                    [](const auto& one) { return one.starts_with("TERM="); });
    if (order.command.tty && !names_terminal) environment.emplace_back("TERM=xterm");
    const auto pointers = [](const std::vector<std::string>& texts) {
        std::vector<char*> all;
        for (const auto& one : texts) all.push_back(const_cast<char*>(one.c_str()));
        all.push_back(nullptr);
        return all;
    };
    auto arguments = pointers(order.command.arguments);
    auto variables = pointers(environment);
    ::environ = variables.data();  // execvp also takes PATH from here
    ::execvp(arguments.front(), arguments.data());
    const std::string name = "\"" + order.command.arguments.front() + "\"";
    if (errno == ENOENT) return fail(Errc::not_found, "the task has no command " + name);
    return fail_errno("cannot run", name, errno);
}

Result<void> enter_and_exec(const ExecHelperRequest& order, const ProcessContext& task,
                            int report) {
    const bool tty = order.command.tty;
    auto environment = saved_environment(order.executor).value_or(task.environment());
    if (::setsid() < 0) return fail_errno("cannot begin", "a session", errno);
    UniqueFd of_host = tty ? open_terminals("/dev/ptmx") : UniqueFd{};
    if (auto entered = task.enter(); !entered) return entered;
    const uid_t user = task.credentials().user[1];
    auto streams = tty ? make_terminal(std::move(of_host), user) : make_pipes(user);
    if (!streams) return tl::unexpected{streams.error()};
    if (!send_with(report, "streams", streams->ours)) ::_exit(127);
    if (auto connected = connect(*streams, tty); !connected) return connected;
    if (auto taken = task.adopt_credentials(); !taken) return taken;
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);  // set last, because a change of user clears it
    return run_program(order, std::move(environment));
}

}  // namespace

Result<SpawnedCommand> spawn_in_task(const ExecHelperRequest& order) {
    const auto task = ProcessContext::of(order.task);
    if (!task) return tl::unexpected{task.error()};
    std::array<int, 2> ends{};
    if (::socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends.data()) != 0)
        return fail_errno("cannot make", "a socket", errno);
    const UniqueFd ours{ends[0]};
    UniqueFd its{ends[1]};
    if (auto joined = task->join_pid_namespace(); !joined) return tl::unexpected{joined.error()};
    const pid_t pid = ::fork();
    if (pid < 0) return fail_errno("cannot fork for", "the command", errno);
    if (pid == 0) {
        const auto done = enter_and_exec(order, *task, its.get());  // returns only on failure
        if (!done) (void)send_with(its.get(), encode_outcome(tl::unexpected{done.error()}), {});
        ::_exit(127);
    }
    its.reset();
    auto first = receive_with(ours.get());
    if (first && !first->descriptors.empty()) {
        auto streams = std::move(first->descriptors);
        first = receive_with(ours.get());
        if (first && first->bytes.empty()) return SpawnedCommand{pid, std::move(streams)};
    }
    ::kill(pid, SIGKILL);
    ::waitpid(pid, nullptr, 0);
    if (!first) return tl::unexpected{first.error()};
    if (first->bytes.empty()) return fail(Errc::internal, "the command was killed at its start");
    return parse_outcome(first->bytes).map([](int) { return SpawnedCommand{}; });
}

bool send_with(int socket, std::string_view packet, const std::vector<UniqueFd>& descriptors) {
    iovec piece{const_cast<char*>(packet.data()), packet.size()};
    msghdr message{};
    message.msg_iov = &piece;
    message.msg_iovlen = 1;
    alignas(cmsghdr) std::array<char, CMSG_SPACE(descriptors_max * sizeof(int))> control{};
    if (!descriptors.empty()) {
        const std::size_t size = descriptors.size() * sizeof(int);
        message.msg_control = control.data();
        message.msg_controllen = CMSG_SPACE(size);
        cmsghdr* const header = CMSG_FIRSTHDR(&message);
        header->cmsg_level = SOL_SOCKET;
        header->cmsg_type = SCM_RIGHTS;
        header->cmsg_len = CMSG_LEN(size);
        std::array<int, descriptors_max> numbers{};
        for (std::size_t i = 0; i < descriptors.size(); ++i) numbers[i] = descriptors[i].get();
        std::memcpy(CMSG_DATA(header), numbers.data(), size);
    }
    ssize_t sent = -1;
    do {
        sent = ::sendmsg(socket, &message, MSG_NOSIGNAL);
    } while (sent < 0 && errno == EINTR);
    return sent >= 0;
}

Result<Packet> receive_with(int socket) {
    Packet packet;
    packet.bytes.resize(exec_packet_max);
    iovec piece{packet.bytes.data(), packet.bytes.size()};
    msghdr message{};
    message.msg_iov = &piece;
    message.msg_iovlen = 1;
    alignas(cmsghdr) std::array<char, CMSG_SPACE(descriptors_max * sizeof(int))> control{};
    message.msg_control = control.data();
    message.msg_controllen = control.size();
    ssize_t count = -1;
    do {
        count = ::recvmsg(socket, &message, MSG_CMSG_CLOEXEC);
    } while (count < 0 && errno == EINTR);
    if (count < 0 && errno != ECONNRESET)
        return fail_errno("cannot read from", "the command", errno);
    packet.bytes.resize(static_cast<std::size_t>(std::max<ssize_t>(count, 0)));
    const cmsghdr* const header = count > 0 ? CMSG_FIRSTHDR(&message) : nullptr;
    if (header == nullptr || header->cmsg_type != SCM_RIGHTS) return packet;
    std::array<int, descriptors_max> numbers{};
    const std::size_t size = std::min<std::size_t>(header->cmsg_len - CMSG_LEN(0), sizeof numbers);
    std::memcpy(numbers.data(), CMSG_DATA(header), size);
    for (std::size_t i = 0; i < size / sizeof(int); ++i)
        packet.descriptors.emplace_back(numbers[i]);
    return packet;
}

}  // namespace drover::drivers
