// What Linux and macOS do differently, for the sources that they share.
#pragma once

#include <fcntl.h>
#include <spawn.h>
#include <sys/stat.h>

#include <array>
#include <csignal>
#include <ctime>

#include "engine/base/time.hpp"
#include "io/os/file.hpp"

namespace drover::os {

extern const char* const kernel_name;

// The flags of open() for `only_path` and `unbuffered`. The second is 0 if the system has none.
extern const int native_only_path, native_unbuffered;
// Turns the flags of file.hpp into those of open().
[[nodiscard]] int native_flags(int flags);
[[nodiscard]] inline int native_directory(int directory) {
    return directory == working_directory ? AT_FDCWD : directory;
}

[[nodiscard]] timespec modified_of(const struct stat& info);
// Clamps the time to the range of the type.
[[nodiscard]] WallTime wall_time(std::int64_t seconds, std::int64_t nanoseconds);
[[nodiscard]] bool detach_mount_at(int directory, const std::string& name);

// No child inherits the socket.
[[nodiscard]] int make_socket(int family, int type);
void set_option(int socket, int level, int name, std::int64_t value);

// The descriptor is readable while one of the signals is pending. The caller has blocked them.
[[nodiscard]] int watch_signals(const sigset_t& signals);
// Returns 0 if no signal is pending.
[[nodiscard]] int take_signal(int watch);
// Waits until one of the descriptors is readable, and says which are. It skips negative ones.
[[nodiscard]] std::array<bool, 3> wait_until_readable(const std::array<int, 3>& descriptors);

// Makes a spawned program lose the descriptors from `first` on. Returns the flags that this needs.
[[nodiscard]] int close_others(posix_spawn_file_actions_t& actions, int first);
// Makes the system kill this process when its parent ends. macOS cannot do that.
void end_with_parent();
// Returns a path that leads to the new file through a descriptor, which the next program inherits.
[[nodiscard]] std::string make_unnamed_file();

}  // namespace drover::os
