#include "drivers/shared/os/posix.hpp"

#include <fcntl.h>
#include <linux/openat2.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>
#include <ctime>
#include <system_error>

namespace drover::drivers {
namespace {

Errc code_of(int error) {
    switch (error) {
        case ENOENT:
        case ENOTDIR:
            return Errc::not_found;
        case EACCES:
        case EPERM:
            return Errc::permission_denied;
        case EAGAIN:
        case EMFILE:
        case ENFILE:
        case ENOMEM:
            return Errc::overloaded;
        default:
            return Errc::internal;
    }
}

}  // namespace

void UniqueFd::reset(int fd) {
    if (fd_ >= 0) ::close(fd_);
    fd_ = fd;
}

std::string errno_text(int error) { return std::generic_category().message(error); }

tl::unexpected<Error> fail_errno(std::string_view what, std::string_view path, int error) {
    std::string message{what};
    message += ' ';
    message += path;
    message += ": ";
    message += errno_text(error);
    return fail(code_of(error), std::move(message));
}

Result<std::string> read_file(const std::string& path, std::size_t size_max) {
    const UniqueFd file{::open(path.c_str(), O_RDONLY | O_CLOEXEC)};
    if (!file.valid()) return fail_errno("cannot open", path, errno);
    std::string content;
    std::array<char, 16384> buffer;
    while (true) {
        const ssize_t count = ::read(file.get(), buffer.data(), buffer.size());
        if (count < 0 && errno == EINTR) continue;
        if (count < 0) return fail_errno("cannot read", path, errno);
        if (count == 0) return content;
        content.append(buffer.data(), static_cast<std::size_t>(count));
        if (content.size() > size_max) {
            return fail(Errc::corrupt,
                        path + " is larger than " + std::to_string(size_max) + " bytes");
        }
    }
}

Result<void> write_fully(int fd, std::string_view bytes, std::string_view path) {
    while (!bytes.empty()) {
        const ssize_t count = ::write(fd, bytes.data(), bytes.size());
        if (count < 0 && errno == EINTR) continue;
        if (count < 0) return fail_errno("cannot write", path, errno);
        bytes.remove_prefix(static_cast<std::size_t>(count));
    }
    return {};
}

UniqueFd open_private(int directory, const std::string& name, int flags) {
    UniqueFd file{
        ::openat(directory, name.c_str(), flags | O_CREAT | O_NOFOLLOW | O_CLOEXEC, private_file)};
    struct stat info {};
    // Another name of it may lie anywhere: a task can plant one.
    if (file.valid() && ::fstat(file.get(), &info) == 0 && S_ISREG(info.st_mode) &&
        info.st_nlink == 1 && (info.st_mode & 0077U) != 0) {
        (void)!::fchmod(file.get(), private_file);
    }
    return file;
}

UniqueFd open_within(int directory, const std::string& path, int flags, std::uint64_t resolve) {
    open_how how{};
    how.flags = static_cast<std::uint64_t>(flags | O_CLOEXEC);
    how.resolve = resolve | RESOLVE_NO_MAGICLINKS;
    constexpr int tries_max = 100;
    long opened = -1;
    for (int tries = 0; tries < tries_max; ++tries) {
        opened = ::syscall(SYS_openat2, directory, path.c_str(), &how, sizeof how);
        if (opened >= 0 || (errno != EAGAIN && errno != EINTR)) break;
    }
    return UniqueFd{static_cast<int>(opened)};
}

namespace {

// Through a descriptor, so that a link planted under this name is refused instead of followed.
Result<UniqueFd> make_and_open(const std::string& path) {
    for (std::size_t slash = path.find('/', 1); slash != std::string::npos;
         slash = path.find('/', slash + 1)) {
        const std::string parent = path.substr(0, slash);
        if (::mkdir(parent.c_str(), private_directory) != 0 && errno != EEXIST) {
            return fail_errno("cannot create directory", parent, errno);
        }
    }
    if (::mkdir(path.c_str(), private_directory) != 0 && errno != EEXIST) {
        return fail_errno("cannot create directory", path, errno);
    }
    UniqueFd made{::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC)};
    if (!made.valid()) return fail_errno("cannot open directory", path, errno);
    return made;
}

}  // namespace

Result<void> make_directories(const std::string& path) {
    auto made = make_and_open(path);
    if (!made) return tl::unexpected{made.error()};
    return {};
}

Result<void> make_directories(const std::string& path, unsigned mode) {
    const auto made = make_and_open(path);
    if (!made) return tl::unexpected{made.error()};
    struct stat info{};
    if (::fstat(made->get(), &info) != 0) return fail_errno("cannot examine", path, errno);
    // Changed past the process's umask, and only when needed: the owner may be somebody else.
    if ((info.st_mode & 07777U) != mode && ::fchmod(made->get(), mode) != 0) {
        return fail_errno("cannot set the mode of", path, errno);
    }
    return {};
}

Result<void> replace_file(const std::string& directory, const std::string& name,
                          std::string_view bytes, Durability durability, unsigned mode) {
    const std::string path = directory + "/" + name;
    const std::string draft = path + ".tmp";
    const UniqueFd file = open_private(AT_FDCWD, draft, O_WRONLY | O_TRUNC);
    if (!file.valid()) return fail_errno("cannot create", draft, errno);
    if (auto written = write_fully(file.get(), bytes, draft); !written) return written;
    if (mode != private_file && ::fchmod(file.get(), mode) != 0) {
        return fail_errno("cannot set the mode of", draft, errno);
    }
    const bool sync = durability == Durability::power_loss;
    if (sync && ::fsync(file.get()) != 0) return fail_errno("cannot sync", draft, errno);
    if (::rename(draft.c_str(), path.c_str()) != 0)
        return fail_errno("cannot rename", draft, errno);
    if (!sync) return {};
    const UniqueFd parent{::open(directory.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC)};
    if (!parent.valid() || ::fsync(parent.get()) != 0) {
        return fail_errno("cannot sync", directory, errno);
    }
    return {};
}

bool is_plain_name(std::string_view name) {
    return !name.empty() && name != "." && name != ".." && name.size() <= 200 &&
           name.find('/') == std::string_view::npos && name.find('\0') == std::string_view::npos;
}

WallTime wall_now() {
    timespec now{};
    ::clock_gettime(CLOCK_REALTIME, &now);
    return WallTime{std::int64_t{now.tv_sec} * 1'000'000'000 + now.tv_nsec};
}

}  // namespace drover::drivers
