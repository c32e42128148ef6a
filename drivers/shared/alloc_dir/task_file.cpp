// See task_file.hpp.
#include "drivers/shared/alloc_dir/task_file.hpp"

#include <cerrno>

#include "io/os/directory.hpp"
#include "io/os/file_status.hpp"
#include "io/os/files/posix.hpp"
#include "io/os/process.hpp"

namespace drover::drivers {
namespace {

constexpr int folder_flags = O_RDONLY | os::only_directory | os::no_follow;

// The directory belongs to the user that the task runs as, who is the one to read it.
void give_to_owner_of(const UniqueFd& directory, const UniqueFd& made) {
    const auto status = os::status_of(directory.get());
    if (status && status->user != os::own_user())
        os::set_owner(made.get(), status->user, status->group);
}

Result<UniqueFd> open_folder(const UniqueFd& parent, const std::string& name,
                             const std::string& whole) {
    const bool made = os::make_directory_at(parent.get(), name, private_directory);
    if (!made && errno != EEXIST) return fail_errno("create", whole, errno);
    UniqueFd folder{os::open_at(parent.get(), name, folder_flags)};
    if (!folder.valid()) return fail_errno("open", whole, errno);
    if (made) give_to_owner_of(parent, folder);
    return folder;
}

Result<void> write_in(const UniqueFd& folder, const std::string& name, std::string_view bytes,
                      const std::string& whole) {
    if (!os::remove_at(folder.get(), name) && errno != ENOENT) {
        return fail_errno("replace", whole, errno);
    }
    const UniqueFd file = open_private(folder.get(), name, O_WRONLY | O_EXCL);
    if (!file.valid()) return fail_errno("create", whole, errno);
    give_to_owner_of(folder, file);
    return write_fully(file.get(), bytes, whole);
}

}  // namespace

Result<void> write_task_file(const std::string& directory, std::string_view path,
                             std::string_view bytes) {
    const std::string whole = directory + "/" + std::string{path};
    UniqueFd folder{os::open_file(directory, folder_flags)};
    if (!folder.valid()) return fail_errno("open", directory, errno);
    while (true) {
        const std::size_t slash = path.find('/');
        const std::string name{path.substr(0, slash)};
        if (slash != std::string_view::npos && (name.empty() || name == ".")) {
            path.remove_prefix(slash + 1);
            continue;
        }
        if (!is_plain_name(name)) {
            return fail(Errc::invalid_argument,
                        whole + ": does not name a file in the task's directory");
        }
        if (slash == std::string_view::npos) return write_in(folder, name, bytes, whole);
        auto next = open_folder(folder, name, whole);
        if (!next) return tl::unexpected{next.error()};
        folder = std::move(*next);
        path.remove_prefix(slash + 1);
    }
}

}  // namespace drover::drivers
