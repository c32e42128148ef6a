// The few system calls that every driver needs, with errors that name the path and the reason. It
// knows nothing of tasks.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "engine/base/result.hpp"
#include "engine/base/time.hpp"
#include "io/os/file.hpp"

namespace drover::drivers {

class UniqueFd {
public:
    UniqueFd() = default;
    explicit UniqueFd(int fd) : fd_{fd} {}
    UniqueFd(UniqueFd&& other) noexcept : fd_{std::exchange(other.fd_, -1)} {}
    UniqueFd& operator=(UniqueFd&& other) noexcept {
        if (this != &other) reset(std::exchange(other.fd_, -1));
        return *this;
    }
    ~UniqueFd() { reset(); }

    [[nodiscard]] int get() const { return fd_; }
    [[nodiscard]] bool valid() const { return fd_ >= 0; }
    int release() { return std::exchange(fd_, -1); }
    void reset(int fd = -1);

private:
    int fd_ = -1;
};

std::string errno_text(int error);
// "<what> <path>: <reason>", with the code that fits the reason.
tl::unexpected<Error> fail_errno(std::string_view what, std::string_view path, int error);

// The whole file; not_found when it does not exist, corrupt when it is larger than allowed.
[[nodiscard]] Result<std::string> read_file(const std::string& path, std::size_t size_max);
[[nodiscard]] Result<void> write_fully(int fd, std::string_view bytes, std::string_view path);

// What is made for the agent or a task holds secrets, and is closed to all other users.
constexpr unsigned private_file = 0600;
constexpr unsigned private_directory = 0700;
// For what a task of any user must read. A closed directory above it keeps other users out.
constexpr unsigned readable_file = 0644;
constexpr unsigned readable_directory = 0755;
constexpr unsigned open_directory = 0777;
constexpr unsigned sticky_directory = 01777;

// os::open_at() with these flags, O_CREAT and os::no_follow, whatever the umask. One that
// others could read is closed to them.
[[nodiscard]] UniqueFd open_private(int directory, const std::string& name, int flags);
// See io/os/linux/open_within.hpp. Only Linux has it.
[[nodiscard]] UniqueFd open_within(int directory, const std::string& path, int flags,
                                   std::uint64_t resolve);
// Missing directories are closed to other users; one that is there already stays as it is.
[[nodiscard]] Result<void> make_directories(const std::string& path);
// The same, but the last component gets exactly `mode`.
[[nodiscard]] Result<void> make_directories(const std::string& path, unsigned mode);

enum class Durability : bool { process_crash, power_loss };

// Replaces a file at once: a reader sees the old content or the new, never a part.
[[nodiscard]] Result<void> replace_file(const std::string& directory, const std::string& name,
                                        std::string_view bytes, Durability durability,
                                        unsigned mode = private_file);

// Removes a file or a directory with all it holds. Symbolic links are removed, never followed;
// mounted file systems are refused. A missing path is a success.
[[nodiscard]] Result<void> remove_tree(const std::string& path);

// Where one path component comes from outside: not empty, no slash, no NUL, neither "." nor "..",
// and no name that the system reserves.
[[nodiscard]] bool is_plain_name(std::string_view name);

WallTime wall_now();

}  // namespace drover::drivers
