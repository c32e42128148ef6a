#include "drivers/shared/isolation/chroot.hpp"

#include <fcntl.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <filesystem>

#include "drivers/shared/isolation/merged_folders.hpp"
#include "drivers/shared/isolation/mount_tree.hpp"
#include "drivers/shared/isolation/system_mounts.hpp"
#include "io/os/directory.hpp"

namespace drover::drivers {
namespace {

constexpr unsigned harmless = MOUNT_ATTR_NOSUID | MOUNT_ATTR_NODEV;
constexpr const char* own_records = "executor";  // the executor's directory, hidden from the task

bool is_device(int file) {
    struct stat info{};
    return ::fstat(file, &info) == 0 && (S_ISBLK(info.st_mode) || S_ISCHR(info.st_mode));
}

unsigned propagation_of(const TaskMount& mount) {
    if (mount.propagation == "bidirectional") return 0;  // keep the host's propagation mode
    return mount.propagation == "host-to-task" ? MS_SLAVE : MS_PRIVATE;
}

std::string link_text(const std::string& path) {
    std::error_code error;
    return std::filesystem::read_symlink(path, error).string();
}

// Creates a top-level symlink such as "bin -> usr/bin", replacing one from an earlier start.
Result<void> make_link(int root, const std::string& place, const std::string& text) {
    const std::string name = place.substr(place.find_first_not_of('/'));
    const auto earlier = os::read_link_at(root, name);
    if (earlier == text) return {};
    if (earlier) os::remove_at(root, name);
    if (os::make_link_at(root, name, text)) return {};
    return fail_errno("cannot link", place, errno);
}

// Returns where to mount a file so that it is readable at `path`, which may be a dangling symlink.
std::string place_of_file(int root, const std::string& path) {
    if (find_inside(root, path)) return path;
    const auto text = os::read_link_at(root, path.substr(1));
    if (!text) return path;
    return (std::filesystem::path{path}.parent_path() / *text).lexically_normal().string();
}

}  // namespace

Result<void> TaskRoot::take(UniqueFd tree, std::string place, unsigned attributes,
                            unsigned propagation) {
    if (is_device(tree.get())) attributes &= ~unsigned{MOUNT_ATTR_NODEV};
    if (auto done = restrict_tree(tree.get(), attributes, propagation); !done) return done;
    parts_.push_back({std::move(tree), std::move(place), {}});
    return {};
}

// Whether `path` lies in a host directory that is mounted at the same path in the task.
bool TaskRoot::is_shown_through(const std::string& path) const {
    return std::ranges::any_of(isolation_.host_paths, [&](const TaskMount& shown) {
        return shown.source == shown.target && path.starts_with(shown.source + "/") &&
               link_text(shown.source).empty();
    });
}

Result<void> TaskRoot::gather_host_paths() {
    for (const TaskMount& shown : isolation_.host_paths) {
        // Keep "/lib -> usr/lib" as a symlink, or relative symlinks inside it would dangle.
        const std::string text = link_text(shown.source);
        const bool at_top = std::filesystem::path{shown.target}.parent_path() == "/";
        if (at_top && !text.empty() && !text.contains("..") &&
            is_shown_through((std::filesystem::path{"/"} / text).string())) {
            parts_.push_back({{}, shown.target, text});
            continue;
        }
        auto tree = copy_tree(shown.source);
        if (!tree && tree.error().code == Errc::not_found) continue;
        if (!tree) return tl::unexpected{tree.error()};
        const unsigned attributes = harmless | (shown.read_only ? unsigned{MOUNT_ATTR_RDONLY} : 0U);
        // A tree that contains the agent's directories contains the mounts of volumes too.
        const unsigned mode = isolation_.task_dir.starts_with(shown.source) ? MS_SLAVE : MS_PRIVATE;
        if (auto taken = take(std::move(*tree), shown.target, attributes, mode); !taken) {
            return taken;
        }
    }
    return {};
}

Result<void> TaskRoot::gather_volumes() {
    for (const TaskMount& volume : isolation_.volumes) {
        auto tree = copy_tree(volume.source);
        if (!tree) return tl::unexpected{tree.error()};
        const unsigned attributes =
            harmless | (volume.read_only ? unsigned{MOUNT_ATTR_RDONLY} : 0U);
        if (auto taken = take(std::move(*tree), volume.target, attributes, propagation_of(volume));
            !taken) {
            return taken;
        }
    }
    return {};
}

// Whether the mounted host paths already provide this file. A symlink does not count, because its
// target may not be mounted.
bool TaskRoot::has_file(const std::string& path) const {
    if (is_shown_through(path)) return link_text(path).empty();
    return std::ranges::any_of(isolation_.host_paths, [&](const TaskMount& shown) {
        return path == shown.target || path.starts_with(shown.target + "/");
    });
}

// Collects /etc/hosts and /etc/resolv.conf. The host's copies may be symlinks to paths that the
// task cannot see.
Result<void> TaskRoot::gather_resolver_files() {
    const std::pair<const std::string&, std::string> files[]{
        {isolation_.hosts_file, "/etc/hosts"}, {isolation_.resolv_conf, "/etc/resolv.conf"}};
    for (const auto& [given, place] : files) {
        if (given.empty() && has_file(place)) continue;
        auto tree = copy_tree(given.empty() ? place : given);
        if (!tree && given.empty()) continue;
        if (!tree) return tl::unexpected{tree.error()};
        if (auto taken = take(std::move(*tree), place, harmless | MOUNT_ATTR_RDONLY, MS_PRIVATE);
            !taken) {
            return taken;
        }
    }
    return {};
}

Result<void> TaskRoot::gather() {
    auto root = copy_tree(isolation_.task_dir);
    if (!root) return tl::unexpected{root.error()};
    root_ = std::move(*root);
    if (auto done = restrict_tree(root_.get(), harmless, MS_PRIVATE); !done) return done;
    auto alloc = copy_tree(isolation_.alloc_dir);
    if (!alloc) return tl::unexpected{alloc.error()};
    if (auto taken = take(std::move(*alloc), "/alloc", harmless, MS_PRIVATE); !taken) return taken;
    if (isolation_.shares_host_memory) {
        for (const char* place : {"/dev/shm", "/dev/mqueue"}) {
            auto tree = copy_tree(place);
            if (!tree) continue;
            if (auto taken = take(std::move(*tree), place, harmless, MS_PRIVATE); !taken) {
                return taken;
            }
        }
    }
    const std::size_t first = parts_.size();
    if (auto done = gather_host_paths().and_then([&] { return gather_resolver_files(); }); !done) {
        return done;
    }
    for (std::size_t i = first; i < parts_.size(); ++i) parts_[i].is_of_host = true;
    return gather_volumes();
}

// The agent may itself run in a chroot. Re-entering the mount namespace moves this process to the
// namespace's real root, which is required to detach the host's root later.
Result<void> TaskRoot::mount_new_root() {
    const UniqueFd own{::open("/proc/self/ns/mnt", O_RDONLY | O_CLOEXEC)};
    if (!own.valid() || ::setns(own.get(), CLONE_NEWNS) != 0) {
        return fail_errno("cannot stand on", "/", errno);
    }
    // With no_pivot_root the host's mounts stay in the namespace, so unmounts must reach them.
    if (::mount(nullptr, "/", nullptr, MS_REC | MS_SLAVE, nullptr) != 0) {
        return fail_errno("cannot keep mounts from", "the host", errno);
    }
    if (::move_mount(root_.get(), "", AT_FDCWD, "/", MOVE_MOUNT_F_EMPTY_PATH) != 0 ||
        ::fchdir(root_.get()) != 0) {
        return fail_errno("cannot mount the task's root", isolation_.task_dir, errno);
    }
    return {};
}

Result<void> TaskRoot::place_part(Part& part, MergedFolders& merged) const {
    if (!part.link.empty()) {
        if (!part.own.valid()) return make_link(root_.get(), part.place, part.link);
        merged.merge_link(std::move(part.own), part.place, part.link);
        return {};
    }
    // A volume can change while the task runs, so it must not be covered by a copy of its entries.
    const bool in_volume = std::ranges::any_of(isolation_.volumes, [&](const TaskMount& volume) {
        return !part.is_of_host && part.place.starts_with(volume.target + "/");
    });
    if (in_volume) return attach_tree(part.tree.get(), root_.get(), part.place);
    const bool names = part.place == "/etc/hosts" || part.place == "/etc/resolv.conf";
    auto placed =
        merged.attach(part.tree.get(), names ? place_of_file(root_.get(), part.place) : part.place);
    if (!placed || !part.own.valid()) return placed;
    const UniqueFd shown{::openat(part.tree.get(), ".", O_RDONLY | O_DIRECTORY | O_CLOEXEC)};
    if (!shown.valid()) return fail_errno("cannot open", part.place, errno);
    return merged.merge(part.own, shown, part.place);
}

Result<void> TaskRoot::place_parts() {
    MergedFolders merged{root_.get()};
    // The job's files override the host's. Look them up now, before the mounts hide them.
    std::erase_if(parts_, [&](const Part& part) {
        return part.is_of_host && merged.has_own_file(part.place);
    });
    for (Part& part : parts_) {
        if (part.is_of_host) part.own = merged.own_folder(part.place);
    }
    for (Part& part : parts_) {
        if (auto placed = place_part(part, merged); !placed) return placed;
    }
    parts_.clear();
    auto nothing = new_file_system("tmpfs", {{"mode", "0"}}, harmless | MOUNT_ATTR_RDONLY);
    if (!nothing) return tl::unexpected{nothing.error()};
    return attach_tree(nothing->get(), root_.get(), own_records).and_then([&] {
        return merged.finish();
    });
}

Result<void> TaskRoot::switch_root() {
    if (!isolation_.pivots) {
        if (::chroot(".") != 0 || ::chdir("/") != 0) return fail_errno("cannot enter", "/", errno);
        return {};
    }
    // pivot_root(".", ".") stacks the old root on top of the new one, and umount2 then detaches it.
    if (::syscall(SYS_pivot_root, ".", ".") != 0) {
        const std::string remedy =
            errno == EINVAL ? " (set no_pivot_root in the plugin's options)" : "";
        return fail_errno("cannot leave the host's root" + remedy, isolation_.task_dir, errno);
    }
    if (::umount2(".", MNT_DETACH) != 0 || ::chdir("/") != 0) {
        return fail_errno("cannot leave", "the host's root", errno);
    }
    return {};
}

Result<void> TaskRoot::enter() {
    return mount_new_root()
        .and_then([&] { return mount_system_files(root_.get(), isolation_.shares_host_memory); })
        .and_then([&] { return place_parts(); })
        .and_then([&] { return make_dev_read_only(root_.get()); })
        .and_then([&] { return switch_root(); });
}

}  // namespace drover::drivers
