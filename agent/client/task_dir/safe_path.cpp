#include "agent/client/task_dir/safe_path.hpp"

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <span>
#include <vector>

#include "engine/base/strings.hpp"
#include "io/os/directory.hpp"
#include "io/os/file_status.hpp"
#include "io/os/files/posix.hpp"
#include "io/os/path.hpp"
#include "io/os/process.hpp"

namespace drover::agent {
namespace {

using drivers::fail_errno;
using drivers::UniqueFd;

constexpr int folder_flags = O_RDONLY | os::only_directory | os::no_follow;
constexpr std::size_t file_bytes_max = 64UL << 20U;

bool lies_in(std::string_view path, std::string_view folder) {
    return path.starts_with(folder) && (path.size() == folder.size() || path[folder.size()] == '/');
}

// Gives a new file to the owner of its directory. That owner is the task's user, who must read it.
void give_to_owner_of(const UniqueFd& directory, const UniqueFd& made) {
    const auto status = os::status_of(directory.get());
    if (status && status->user != os::own_user())
        os::set_owner(made.get(), status->user, status->group);
}

Result<UniqueFd> step_into(const UniqueFd& parent, const std::string& name,
                           const std::string& whole) {
    const bool made = os::make_directory_at(parent.get(), name, drivers::private_directory);
    if (!made && errno != EEXIST) return fail_errno("create", whole, errno);
    UniqueFd folder{os::open_at(parent.get(), name, folder_flags)};
    if (!folder.valid()) return fail_errno("open", whole, errno);
    if (made) {
        give_to_owner_of(parent, folder);
        os::set_mode(folder.get(), drivers::readable_directory);
    }
    return folder;
}

std::string folder_of(const std::string& path) {
    const std::size_t slash = path.rfind('/');
    return slash == std::string::npos ? "" : path.substr(0, slash);
}

Result<void> write_new(const UniqueFd& folder, const std::string& name, std::string_view bytes,
                       const FileAttributes& attributes, const std::string& whole) {
    const UniqueFd file = drivers::open_private(folder.get(), name, O_WRONLY | O_EXCL);
    if (!file.valid()) return fail_errno("create", whole, errno);
    if (auto written = drivers::write_fully(file.get(), bytes, whole); !written) return written;
    give_to_owner_of(folder, file);
    const bool owned = attributes.user || attributes.group;
    if (owned && !os::set_owner(file.get(), attributes.user.value_or(os::same_owner),
                                attributes.group.value_or(os::same_owner)))
        return fail_errno("give to uid and gid", whole, errno);
    if (!os::set_mode(file.get(), attributes.mode)) return fail_errno("set perms of", whole, errno);
    if (attributes.changed_at) os::set_modified(file.get(), *attributes.changed_at);
    return {};
}

}  // namespace

Result<SafePath> resolve_safe_path(const drivers::AllocDir& directory, const std::string& task,
                                   std::string_view given, bool is_root) {
    const std::string with_slashes = os::with_slashes(std::string{given});
    std::string_view path = with_slashes;
    const std::string own = directory.task(task);
    std::string from = task;
    if (lies_in(path, directory.path())) {
        path.remove_prefix(directory.path().size());
        from = "";
    } else if (lies_in(path, "/alloc")) {
        from = "";
    }
    const auto refuse = [&](const std::string& why) {
        return fail(Errc::invalid_argument, "\"" + std::string{path} + "\" " + why);
    };
    std::vector<std::string> parts;
    for (const std::string& part : split<std::string>(from + "/" + std::string{path}, '/')) {
        if (part.empty() || part == ".") continue;
        if (part.contains('\0') || os::is_reserved_name(part))
            return refuse("cannot be the name of a file");
        if (part != "..") {
            parts.push_back(part);
        } else if (parts.empty()) {
            return refuse("leaves the allocation's directory");
        } else {
            parts.pop_back();
        }
    }
    if (is_root && parts.size() > 1 && parts[0] == task && parts[1] == "alloc")
        parts.erase(parts.begin());
    if (parts.empty() || (parts[0] != task && parts[0] != "alloc"))
        return refuse("is neither in the task's directory nor in the one that tasks share");
    const auto& kept = drivers::driver_folders;
    if (parts[0] == task && parts.size() > 1 && std::ranges::find(kept, parts[1]) != kept.end())
        return refuse("is where the agent keeps what it knows of the task; choose another folder");
    return SafePath{parts[0] == task ? own : directory.shared(),
                    joined(std::span{parts}.subspan(1), "/")};
}

Result<UniqueFd> open_safe_directory(const SafePath& folder) {
    UniqueFd at{os::open_file(folder.root, folder_flags)};
    if (!at.valid()) return fail_errno("open", folder.root, errno);
    for (const std::string& name : split<std::string>(folder.path, '/', EmptyParts::skip)) {
        auto next = step_into(at, name, folder.whole());
        if (!next) return next;
        at = std::move(*next);
    }
    return at;
}

Result<void> write_safe_path(const SafePath& target, std::string_view bytes,
                             const FileAttributes& attributes) {
    const std::string whole = target.whole();
    if (target.path.empty()) return fail(Errc::invalid_argument, whole + ": is a folder");
    const auto folder = open_safe_directory({target.root, folder_of(target.path)});
    if (!folder) return tl::unexpected{folder.error()};
    static std::atomic<std::uint64_t> count{0};
    const std::string name = target.path.substr(target.path.rfind('/') + 1);
    const std::string made =
        ".drover-" + std::to_string(::getpid()) + "-" + std::to_string(++count);
    auto written = write_new(*folder, made, bytes, attributes, whole);
    if (written && !os::rename_at(folder->get(), made, folder->get(), name))
        written = fail_errno("replace", whole, errno);
    if (!written) os::remove_at(folder->get(), made);
    return written;
}

Result<UniqueFd> open_file(const SafePath& target) {
    const std::string whole = target.whole();
    const UniqueFd root{os::open_file(target.root, folder_flags)};
    if (!root.valid()) return fail_errno("open", target.root, errno);
    const std::string path = target.path.empty() ? "." : target.path;
    UniqueFd file{os::open_beneath(root.get(), path, O_RDONLY | os::no_wait)};
    if (!file.valid() && errno == EXDEV)
        return fail(Errc::invalid_argument, whole + ": is a link out of " + target.root);
    if (!file.valid()) return fail_errno("open", whole, errno);
    const auto status = os::status_of(file.get());
    if (!status) return fail_errno("read", whole, errno);
    if (!status->is_regular()) return fail(Errc::invalid_argument, whole + ": is no plain file");
    return file;
}

Result<std::string> read_safe_path(const SafePath& target) {
    const std::string whole = target.whole();
    const auto file = open_file(target);
    if (!file) return tl::unexpected{file.error()};
    std::string out;
    for (std::vector<char> part(1U << 16U);;) {
        const ssize_t got = os::read_some(file->get(), part.data(), part.size());
        if (got < 0 && errno == EINTR) continue;
        if (got < 0) return fail_errno("read", whole, errno);
        if (got == 0) return out;
        out.append(part.data(), static_cast<std::size_t>(got));
        if (out.size() > file_bytes_max)
            return fail(Errc::invalid_argument, whole + ": is larger than 64 MiB");
    }
}

}  // namespace drover::agent
