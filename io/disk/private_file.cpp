// See private_file.hpp.
#include "io/disk/private_file.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <string>
#include <system_error>

namespace drover::io {
namespace {

constexpr mode_t file_mode = 0600;
constexpr mode_t directory_mode = 0700;
constexpr mode_t of_others = 0077;

// Removes the permissions of group and others. A path that no longer exists counts as success.
Result<void> make_path_private(const std::filesystem::path& path, bool is_directory) {
    struct stat info{};
    const mode_t mode = is_directory ? directory_mode : file_mode;
    const bool closed = ::lstat(path.c_str(), &info) == 0
                            ? (info.st_mode & of_others) == 0 || ::chmod(path.c_str(), mode) == 0
                            : errno == ENOENT;
    if (closed || errno == ENOENT) return {};
    return fail(Errc::internal, path.string() + ": other users may read it, and that cannot be " +
                                    "changed: " + std::generic_category().message(errno) +
                                    "; make it belong to the user that the agent runs as");
}

}  // namespace

int open_private(const std::filesystem::path& file, int flags) {
    const int opened = ::open(file.c_str(), flags | O_CREAT | O_CLOEXEC, file_mode);
    struct stat info{};
    if (opened >= 0 && ::fstat(opened, &info) == 0 && (info.st_mode & of_others) != 0) {
        (void)!::fchmod(opened, file_mode);
    }
    return opened;
}

int make_private_directory(const std::filesystem::path& directory) {
    return ::mkdir(directory.c_str(), directory_mode);
}

void prepare_private(const std::filesystem::path& file) {
    const int made = ::open(file.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, file_mode);
    if (made >= 0) {
        ::close(made);
    } else if (errno == EEXIST) {
        (void)make_path_private(file, false);
    }
}

Result<void> make_tree_private(const std::filesystem::path& directory) {
    namespace fs = std::filesystem;
    if (auto closed = make_path_private(directory, true); !closed) return closed;
    std::error_code error;
    fs::recursive_directory_iterator entries{directory, error};
    for (; !error && entries != fs::recursive_directory_iterator{}; entries.increment(error)) {
        std::error_code gone;
        const fs::file_status status = entries->symlink_status(gone);
        if (gone || fs::is_symlink(status)) continue;
        // A file system that is mounted here is not ours, and its parent is closed already.
        if (struct statx info{}; ::statx(AT_FDCWD, entries->path().c_str(), 0, 0, &info) == 0 &&
                                 (info.stx_attributes & STATX_ATTR_MOUNT_ROOT) != 0) {
            entries.disable_recursion_pending();
            continue;
        }
        if (auto closed = make_path_private(entries->path(), fs::is_directory(status)); !closed) {
            return closed;
        }
    }
    if (!error || error == std::errc::no_such_file_or_directory) return {};
    return fail(Errc::internal, directory.string() + ": cannot be listed: " + error.message());
}

}  // namespace drover::io
