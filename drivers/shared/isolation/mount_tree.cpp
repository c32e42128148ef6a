#include "drivers/shared/isolation/mount_tree.hpp"

#include <fcntl.h>
#include <linux/openat2.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>

namespace drover::drivers {
namespace {

bool is_folder(int file) {
    struct stat info{};
    return ::fstat(file, &info) == 0 && S_ISDIR(info.st_mode);
}

constexpr unsigned whole_copy = OPEN_TREE_CLONE | OPEN_TREE_CLOEXEC | AT_RECURSIVE;

// Creates a mount point and its parents: a directory for a directory, and a file for anything else.
Result<UniqueFd> make_mount_point(int root, const std::string& path, bool folder) {
    std::size_t end = 0;
    UniqueFd parent = open_within(root, ".", O_PATH, RESOLVE_IN_ROOT);
    while (end != path.size()) {
        const std::size_t begin = path.find_first_not_of('/', end);
        if (begin == std::string::npos) break;
        end = std::min(path.find('/', begin), path.size());
        const std::string name = path.substr(begin, end - begin);
        const std::string so_far = path.substr(0, end);
        UniqueFd next = open_within(root, so_far, O_PATH, RESOLVE_IN_ROOT);
        if (!next.valid() && errno == ENOENT) {
            const bool last = path.find_first_not_of('/', end) == std::string::npos;
            const int made = last && !folder
                                 ? ::mknodat(parent.get(), name.c_str(), S_IFREG | 0644, 0)
                                 : ::mkdirat(parent.get(), name.c_str(), 0755);
            if (made != 0) return fail_errno("cannot make the mount point", path, errno);
            next = open_within(root, so_far, O_PATH, RESOLVE_IN_ROOT);
        }
        if (!next.valid()) return fail_errno("cannot open the mount point", path, errno);
        parent = std::move(next);
    }
    return parent;
}

}  // namespace

Result<UniqueFd> copy_tree(const std::string& path) {
    UniqueFd tree{::open_tree(AT_FDCWD, path.c_str(), whole_copy)};
    if (!tree.valid()) return fail_errno("cannot show the task", path, errno);
    return tree;
}

Result<UniqueFd> copy_tree_at(int directory, const std::string& name) {
    const UniqueFd found =
        open_within(directory, name, O_PATH, RESOLVE_BENEATH | RESOLVE_NO_SYMLINKS);
    if (!found.valid()) return fail_errno("cannot show the task its", name, errno);
    UniqueFd tree{::open_tree(found.get(), "", whole_copy | AT_EMPTY_PATH)};
    if (!tree.valid()) return fail_errno("cannot show the task its", name, errno);
    return tree;
}

Result<UniqueFd> new_file_system(const std::string& type, const MountOptions& options,
                                 unsigned attributes) {
    const UniqueFd made{::fsopen(type.c_str(), FSOPEN_CLOEXEC)};
    if (!made.valid()) return fail_errno("cannot make a file system", type, errno);
    for (const auto& [name, value] : options) {
        if (::fsconfig(made.get(), FSCONFIG_SET_STRING, name.c_str(), value.c_str(), 0) != 0) {
            return fail_errno("cannot set " + name + " of a file system", type, errno);
        }
    }
    if (::fsconfig(made.get(), FSCONFIG_CMD_CREATE, nullptr, nullptr, 0) != 0) {
        return fail_errno("cannot make a file system", type, errno);
    }
    UniqueFd tree{::fsmount(made.get(), FSMOUNT_CLOEXEC, attributes)};
    if (!tree.valid()) return fail_errno("cannot make a file system", type, errno);
    return tree;
}

Result<void> restrict_tree(int tree, unsigned attributes, unsigned propagation) {
    mount_attr wanted{};
    wanted.attr_set = attributes;
    wanted.propagation = propagation;
    constexpr unsigned whole = AT_EMPTY_PATH | AT_RECURSIVE;
    if (::mount_setattr(tree, "", whole, &wanted, sizeof wanted) == 0) return {};
    return fail_errno("cannot restrict", "a mount", errno);
}

Result<UniqueFd> find_inside(int root, const std::string& path) {
    UniqueFd found = open_within(root, path, O_PATH, RESOLVE_IN_ROOT);
    if (!found.valid()) return fail_errno("cannot find in the task's root", path, errno);
    return found;
}

Result<void> attach_tree(int tree, int root, const std::string& path) {
    const auto place = make_mount_point(root, path, is_folder(tree));
    if (!place) return tl::unexpected{place.error()};
    constexpr unsigned by_descriptor = MOVE_MOUNT_F_EMPTY_PATH | MOVE_MOUNT_T_EMPTY_PATH;
    if (::move_mount(tree, "", place->get(), "", by_descriptor) == 0) return {};
    return fail_errno("cannot mount", path, errno);
}

}  // namespace drover::drivers
