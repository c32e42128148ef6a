// An LD_PRELOAD library that aborts the agent when it creates the directory of a task named
// "poison".
#include <fcntl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cstdlib>
#include <cstring>

extern "C" int mkdirat(int folder, const char* path, mode_t mode) noexcept {
    if (std::strstr(path, "poison") != nullptr) std::abort();
    return static_cast<int>(::syscall(SYS_mkdirat, folder, path, mode));
}

extern "C" int mkdir(const char* path, mode_t mode) noexcept {
    return mkdirat(AT_FDCWD, path, mode);
}
