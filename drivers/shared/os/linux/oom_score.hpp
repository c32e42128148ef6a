// Keeps other programs from inheriting the agent's protection from the kernel's OOM killer.
#pragma once

#include <fcntl.h>
#include <unistd.h>

namespace drover::drivers {

// Raises a negative oom_score_adj of this process to 0. It is safe between fork and exec.
inline void drop_oom_protection() {
    const int file = ::open("/proc/self/oom_score_adj", O_RDWR | O_CLOEXEC);
    if (file < 0) return;
    if (char first = 0; ::read(file, &first, 1) == 1 && first == '-') {
        [[maybe_unused]] const ssize_t written = ::pwrite(file, "0", 1, 0);
    }
    ::close(file);
}

}  // namespace drover::drivers
