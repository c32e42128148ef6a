#include "io/os/unix/system_calls.hpp"

#include <poll.h>
#include <sys/mman.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/socket.h>

namespace drover::os {

const char* const kernel_name = "linux";

const int native_only_path = O_PATH;
const int native_unbuffered = O_DIRECT | O_DSYNC;

timespec modified_of(const struct stat& info) { return info.st_mtim; }

bool detach_mount_at(int directory, const std::string& name) {
    const std::string place = "/proc/self/fd/" + std::to_string(directory) + "/" + name;
    return ::umount2(place.c_str(), MNT_DETACH | UMOUNT_NOFOLLOW) == 0;
}

int make_socket(int family, int type) { return ::socket(family, type | SOCK_CLOEXEC, 0); }

int watch_signals(const sigset_t& signals) {
    return ::signalfd(-1, &signals, SFD_CLOEXEC | SFD_NONBLOCK);
}

int take_signal(int watch) {
    signalfd_siginfo signal{};
    return ::read(watch, &signal, sizeof signal) > 0 ? static_cast<int>(signal.ssi_signo) : 0;
}

std::array<bool, 3> wait_until_readable(const std::array<int, 3>& descriptors) {
    std::array<pollfd, 3> waited{
        {{descriptors[0], POLLIN, 0}, {descriptors[1], POLLIN, 0}, {descriptors[2], POLLIN, 0}}};
    ::poll(waited.data(), waited.size(), -1);
    return {waited[0].revents != 0, waited[1].revents != 0, waited[2].revents != 0};
}

int close_others(posix_spawn_file_actions_t& actions, int first) {
    ::posix_spawn_file_actions_addclosefrom_np(&actions, first);
    return 0;
}

void end_with_parent() { ::prctl(PR_SET_PDEATHSIG, SIGKILL); }

std::string make_unnamed_file() {
    return "/proc/self/fd/" + std::to_string(::memfd_create("drover", 0));
}

}  // namespace drover::os
