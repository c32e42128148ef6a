#include "io/os/unix/system_calls.hpp"

#include <sys/event.h>
#include <sys/select.h>
#include <sys/socket.h>

#include <algorithm>
#include <cstdio>

namespace drover::os {

const char* const kernel_name = "darwin";

const int native_only_path = O_EVTONLY | O_NONBLOCK;
const int native_unbuffered = 0;  // O_DSYNC would leave the data in the drive's cache

timespec modified_of(const struct stat& info) { return info.st_mtimespec; }

// Drover mounts nothing here.
bool detach_mount_at(int /*directory*/, const std::string& /*name*/) { return false; }

int make_socket(int family, int type) {
    const int socket = ::socket(family, type, 0);
    if (socket >= 0) ::fcntl(socket, F_SETFD, FD_CLOEXEC);
    return socket;
}

int watch_signals(const sigset_t& signals) {
    const int queue = ::kqueue();
    for (int number = 1; number < NSIG; ++number) {
        if (sigismember(&signals, number) != 1) continue;
        struct kevent wanted{};
        EV_SET(&wanted, static_cast<std::uintptr_t>(number), EVFILT_SIGNAL, EV_ADD, 0, 0, nullptr);
        ::kevent(queue, &wanted, 1, nullptr, 0, nullptr);
    }
    return queue;
}

int take_signal(int watch) {
    struct kevent event{};
    const timespec at_once{};
    return ::kevent(watch, nullptr, 0, &event, 1, &at_once) == 1 ? static_cast<int>(event.ident)
                                                                 : 0;
}

// poll() refuses terminals here.
std::array<bool, 3> wait_until_readable(const std::array<int, 3>& descriptors) {
    fd_set set{};
    for (const int one : descriptors) {
        if (one >= 0) FD_SET(one, &set);
    }
    if (::select(std::ranges::max(descriptors) + 1, &set, nullptr, nullptr, nullptr) <= 0)
        return {};
    const auto is_set = [&](int one) { return one >= 0 && FD_ISSET(one, &set) != 0; };
    return {is_set(descriptors[0]), is_set(descriptors[1]), is_set(descriptors[2])};
}

int close_others(posix_spawn_file_actions_t& actions, int first) {
    for (int kept = 0; kept < first; ++kept)
        ::posix_spawn_file_actions_addinherit_np(&actions, kept);
    return POSIX_SPAWN_CLOEXEC_DEFAULT;
}

void end_with_parent() {}

// The stream stays open until the process ends.
std::string make_unnamed_file() {
    std::FILE* const file = std::tmpfile();
    return "/dev/fd/" + std::to_string(file == nullptr ? -1 : ::fileno(file));
}

}  // namespace drover::os
