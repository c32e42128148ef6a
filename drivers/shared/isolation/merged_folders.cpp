#include "drivers/shared/isolation/merged_folders.hpp"

#include <fcntl.h>
#include <linux/openat2.h>
#include <sys/mount.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>

#include "drivers/shared/isolation/mount_tree.hpp"
#include "io/os/directory.hpp"

namespace drover::drivers {
namespace {

constexpr std::size_t merged_entries_max = 20'000;
// Placeholder files and directories have mode 0. Symlinks have no mode, so this mtime marks them.
constexpr time_t placeholder_time = 86'399;
constexpr int listable = O_RDONLY | O_DIRECTORY;

// Returns a status with st_mode 0 if the entry does not exist.
struct stat status_of(const UniqueFd& folder, const std::string& name) {
    struct stat info{};
    const int flags = AT_SYMLINK_NOFOLLOW | AT_EMPTY_PATH;
    if (::fstatat(folder.get(), name.c_str(), &info, flags) != 0) info.st_mode = 0;
    return info;
}

// Whether all users can list the directory. Entries of a private directory must not be exposed
// through a public one.
bool is_public(const UniqueFd& folder) { return (status_of(folder, "").st_mode & 05U) == 05U; }

UniqueFd open_subfolder(const UniqueFd& folder, const std::string& name) {
    return open_within(folder.get(), name, listable, RESOLVE_BENEATH | RESOLVE_NO_SYMLINKS);
}

UniqueFd open_own_subfolder(int folder, const std::string& name) {
    return open_within(folder, name, listable,
                       RESOLVE_IN_ROOT | RESOLVE_NO_SYMLINKS | RESOLVE_NO_XDEV);
}

std::string text_of_link(const UniqueFd& folder, const std::string& name) {
    return os::read_link_at(folder.get(), name).value_or("");
}

Result<std::set<std::string>> names_in(const UniqueFd& folder, const std::string& path) {
    const auto names = os::names_in(folder.get());
    if (!names) return fail_errno("cannot list", path, errno);
    return std::set<std::string>{names->begin(), names->end()};
}

// Removes the placeholders of earlier starts, and returns the names of the other entries.
Result<std::set<std::string>> own_names_in(const UniqueFd& own, const std::string& path) {
    auto names = names_in(own, path);
    if (!names) return names;
    std::erase_if(*names, [&](const std::string& name) {
        const struct stat info = status_of(own, name);
        if (!is_placeholder(info)) return false;
        const int flags = S_ISDIR(info.st_mode) ? AT_REMOVEDIR : 0;
        return ::unlinkat(own.get(), name.c_str(), flags) == 0 || errno == EBUSY;
    });
    return names;
}

Result<void> make_placeholder_link(const UniqueFd& folder, const std::string& name,
                                   const std::string& text, const std::string& path) {
    if (::symlinkat(text.c_str(), folder.get(), name.c_str()) != 0) {
        return errno == EEXIST ? Result<void>{} : fail_errno("cannot link", path, errno);
    }
    const std::array<timespec, 2> times{{{0, UTIME_OMIT}, {placeholder_time, 0}}};
    (void)::utimensat(folder.get(), name.c_str(), times.data(), AT_SYMLINK_NOFOLLOW);
    return {};
}

Result<void> mount_over(const UniqueFd& tree, const UniqueFd& folder, const std::string& name,
                        const std::string& path) {
    const unsigned flags = MOVE_MOUNT_F_EMPTY_PATH | MOVE_MOUNT_T_EMPTY_PATH;
    if (::move_mount(tree.get(), "", folder.get(), name.c_str(), flags) == 0) return {};
    return fail_errno("cannot mount", path, errno);
}

// The new mount inherits the flags of the mount that contains `from`, notably read-only.
Result<void> mount_entry(const UniqueFd& from, const UniqueFd& cover, const std::string& name,
                         bool is_folder, const std::string& path) {
    const auto tree = copy_tree_at(from.get(), name);
    if (!tree && tree.error().code == Errc::not_found) return {};  // removed since it was listed
    if (!tree) return tl::unexpected{tree.error()};
    const int made = is_folder ? ::mkdirat(cover.get(), name.c_str(), 0)
                               : ::mknodat(cover.get(), name.c_str(), S_IFREG, 0);
    if (made != 0 && errno != EEXIST) return fail_errno("cannot make the mount point", path, errno);
    return mount_over(*tree, cover, name, path);
}

}  // namespace

bool is_placeholder(const struct stat& info) {
    if (S_ISLNK(info.st_mode)) return info.st_mtim.tv_sec == placeholder_time;
    return info.st_mode == S_IFDIR || (info.st_mode == S_IFREG && info.st_size == 0);
}

UniqueFd MergedFolders::own_folder(const std::string& path) const {
    return open_own_subfolder(root_, path);
}

// An empty file does not count, because it is a mount point left by an earlier start.
bool MergedFolders::has_own_file(const std::string& path) const {
    const std::size_t slash = path.rfind('/');
    const UniqueFd folder = own_folder(path.substr(0, slash + 1));
    const struct stat info = status_of(folder, path.substr(slash + 1));
    return S_ISREG(info.st_mode) && info.st_size > 0;
}

Result<void> MergedFolders::count_entry(const std::string& path) {
    if (++entries_ <= merged_entries_max) return {};
    return fail(Errc::invalid_argument,
                path + ": the node's folders that hold files of the job have more than " +
                    std::to_string(merged_entries_max) + " entries; put the files below /local");
}

Result<void> MergedFolders::mount_entries(const UniqueFd& from, const UniqueFd& cover,
                                          const std::set<std::string>& own,
                                          const std::string& path) {
    if (!is_public(from)) return {};
    const auto names = names_in(from, path);
    if (!names) return tl::unexpected{names.error()};
    for (const std::string& name : *names) {
        const mode_t mode = status_of(from, name).st_mode;
        const bool replaced =
            own.contains(name) && !(S_ISDIR(mode) && S_ISDIR(status_of(cover, name).st_mode));
        if (replaced || mode == 0) continue;
        const std::string entry = path + "/" + name;
        auto shown = count_entry(entry).and_then([&] {
            return S_ISLNK(mode)
                       ? make_placeholder_link(cover, name, text_of_link(from, name), entry)
                       : mount_entry(from, cover, name, S_ISDIR(mode), entry);
        });
        if (!shown) return shown;
    }
    return {};
}

Result<void> MergedFolders::merge(const UniqueFd& own, const UniqueFd& shown,
                                  const std::string& path) {
    const auto names = own_names_in(own, path);
    if (!names) return tl::unexpected{names.error()};
    if (names->empty()) return {};
    // The host's directory is not covered if the job only has subdirectories that the host has too.
    const bool is_open = is_public(shown);
    const bool stays =
        is_open && std::ranges::all_of(*names, [&](const std::string& name) {
            return S_ISDIR(status_of(own, name).st_mode) && S_ISDIR(status_of(shown, name).st_mode);
        });
    UniqueFd cover;
    if (!stays) {
        cover.reset(
            ::open_tree(own.get(), "", OPEN_TREE_CLONE | OPEN_TREE_CLOEXEC | AT_EMPTY_PATH));
        if (!cover.valid()) return fail_errno("cannot show the task its", path, errno);
        auto covered = mount_over(cover, shown, "", path).and_then([&] {
            return mount_entries(shown, cover, *names, path);
        });
        if (!covered || !is_open) return covered;
    }
    for (const std::string& name : *names) {
        UniqueFd inner = open_own_subfolder(own.get(), name);
        const mode_t mode = status_of(shown, name).st_mode;
        if (!inner.valid()) continue;
        const std::string entry = path + "/" + name;
        if (S_ISLNK(mode)) {
            merge_link(std::move(inner), entry, text_of_link(shown, name));
        } else if (S_ISDIR(mode)) {
            auto merged = merge(inner, open_subfolder(stays ? shown : cover, name), entry);
            if (!merged) return merged;
        }
    }
    return {};
}

void MergedFolders::merge_link(UniqueFd own, const std::string& path, const std::string& text) {
    if (text.starts_with('/')) {
        links_.push_back({std::move(own), text, text});
    } else {
        links_.push_back({std::move(own), path + "/../" + text, "../" + text});
    }
}

Result<void> MergedFolders::link_entries(const Link& link) {
    const auto own = own_names_in(link.own, link.target);
    if (!own) return tl::unexpected{own.error()};
    const UniqueFd target = open_within(root_, link.target, listable, RESOLVE_IN_ROOT);
    if (!target.valid() || !is_public(target)) return {};
    const auto names = names_in(target, link.target);
    if (!names) return tl::unexpected{names.error()};
    for (const std::string& name : *names) {
        const std::string entry = link.target + "/" + name;
        const std::string text = link.text + "/" + name;
        auto linked = count_entry(entry);
        if (linked && !own->contains(name)) {
            linked = make_placeholder_link(link.own, name, text, entry);
        } else if (linked) {
            const Link inner{open_own_subfolder(link.own.get(), name), entry,
                             text.starts_with('/') ? text : "../" + text};
            if (inner.own.valid()) linked = link_entries(inner);
        }
        if (!linked) return linked;
    }
    return {};
}

Result<void> MergedFolders::finish() {
    for (const Link& link : links_) {
        if (auto linked = link_entries(link); !linked) return linked;
    }
    links_.clear();
    return {};
}

Result<void> MergedFolders::attach(int tree, const std::string& path) {
    std::string above = path;
    while (!above.empty() && !find_inside(root_, above)) {
        const std::size_t slash = above.rfind('/');
        above.resize(slash == std::string::npos ? 0 : slash);
    }
    const UniqueFd folder = open_within(root_, above, listable, RESOLVE_IN_ROOT);
    struct statvfs mount{};
    const bool is_read_only =
        folder.valid() && ::fstatvfs(folder.get(), &mount) == 0 && (mount.f_flag & ST_RDONLY) != 0;
    if (above == path || !is_read_only) return attach_tree(tree, root_, path);
    // The directory is read-only, so cover it with a tmpfs that has the same entries and create the
    // mount point there.
    const auto cover =
        new_file_system("tmpfs", {{"mode", "0755"}}, MOUNT_ATTR_NOSUID | MOUNT_ATTR_NODEV);
    if (!cover) return tl::unexpected{cover.error()};
    auto attached = mount_over(*cover, folder, "", above)
                        .and_then([&] { return mount_entries(folder, *cover, {}, above); })
                        .and_then([&] { return attach_tree(tree, root_, path); });
    if (!attached) return attached;
    mount_attr sealed{};
    sealed.attr_set = MOUNT_ATTR_RDONLY;
    if (::mount_setattr(cover->get(), "", AT_EMPTY_PATH, &sealed, sizeof sealed) == 0) return {};
    return fail_errno("cannot make read-only", above, errno);
}

}  // namespace drover::drivers
