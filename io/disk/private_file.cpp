#include "io/disk/private_file.hpp"

#include <cerrno>
#include <string>
#include <system_error>

#include "io/os/directory.hpp"
#include "io/os/file_status.hpp"

namespace drover::io {
namespace {

constexpr unsigned file_mode = 0600;
constexpr unsigned directory_mode = 0700;
constexpr unsigned of_others = 0077;

// Removes the permissions of group and others. A path that no longer exists counts as success.
Result<void> make_path_private(const std::filesystem::path& path, bool is_directory) {
    if (os::make_private(path.string(), is_directory) || errno == ENOENT) return {};
    return fail(Errc::internal, path.string() + ": other users may read it, and that cannot be " +
                                    "changed: " + std::generic_category().message(errno) +
                                    "; make it belong to the user that the agent runs as");
}

}  // namespace

int open_private(const std::filesystem::path& file, int flags) {
    const int opened = os::open_file(file.string(), flags | O_CREAT, file_mode);
    const auto status = opened >= 0 ? os::status_of(opened) : std::nullopt;
    if (status && (status->mode & of_others) != 0) os::set_mode(opened, file_mode);
    return opened;
}

int make_private_directory(const std::filesystem::path& directory) {
    return os::make_directory(directory.string(), directory_mode) ? 0 : -1;
}

void prepare_private(const std::filesystem::path& file) {
    const int made = os::open_file(file.string(), O_WRONLY | O_CREAT | O_EXCL, file_mode);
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
        if (os::is_mount_point(entries->path().string())) {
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
