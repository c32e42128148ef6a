// See put_tree.hpp.
#include "agent/client/task_dir/put_tree.hpp"

#include <dirent.h>
#include <fcntl.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <vector>

namespace drover::agent {
namespace {

using drivers::fail_errno;
using drivers::UniqueFd;

constexpr int folder_flags = O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC;

class TreeWriter {
public:
    TreeWriter(Owner owner, bool moves) : owner_{owner}, moves_{moves} {}

    Result<void> all(const UniqueFd& from, const UniqueFd& to) {
        for (const std::string& name : names_in(from)) {
            if (auto put = one(from, name, to, name); !put) return put;
        }
        return {};
    }

    Result<void> one(const UniqueFd& from, const std::string& name, const UniqueFd& to,
                     const std::string& as) {
        struct stat info{};
        if (::fstatat(from.get(), name.c_str(), &info, AT_SYMLINK_NOFOLLOW) != 0)
            return fail_errno("read", name, errno);
        if (S_ISDIR(info.st_mode)) return folder(from, name, to, as);
        if (::unlinkat(to.get(), as.c_str(), 0) != 0 && errno != ENOENT)
            return fail_errno("replace", as, errno);
        if (moves_) {
            (void)!::fchownat(from.get(), name.c_str(), owner_.user, owner_.group,
                              AT_SYMLINK_NOFOLLOW);
            if (::renameat(from.get(), name.c_str(), to.get(), as.c_str()) == 0) return {};
            if (errno != EXDEV) return fail_errno("move", as, errno);
        }
        return S_ISLNK(info.st_mode) ? link(from, name, to, as) : file(from, name, to, as, info);
    }

    static std::vector<std::string> names_in(const UniqueFd& folder) {
        std::vector<std::string> names;
        DIR* const listing = ::fdopendir(::openat(folder.get(), ".", folder_flags));
        if (listing == nullptr) return names;
        while (const dirent* const entry = ::readdir(listing)) {
            if (drivers::is_plain_name(entry->d_name)) names.emplace_back(entry->d_name);
        }
        ::closedir(listing);
        return names;
    }

private:
    Result<void> folder(const UniqueFd& from, const std::string& name, const UniqueFd& to,
                        const std::string& as) {
        const bool made = ::mkdirat(to.get(), as.c_str(), drivers::private_directory) == 0;
        if (!made && errno != EEXIST) return fail_errno("create", as, errno);
        const UniqueFd source{::openat(from.get(), name.c_str(), folder_flags)};
        const UniqueFd target{::openat(to.get(), as.c_str(), folder_flags)};
        if (!source.valid() || !target.valid()) return fail_errno("open", as, errno);
        if (made) {
            (void)!::fchown(target.get(), owner_.user, owner_.group);
            (void)!::fchmod(target.get(), drivers::readable_directory);
        }
        return all(source, target);
    }

    Result<void> link(const UniqueFd& from, const std::string& name, const UniqueFd& to,
                      const std::string& as) const {
        std::array<char, 4096> target{};
        const ssize_t size =
            ::readlinkat(from.get(), name.c_str(), target.data(), target.size() - 1);
        if (size < 0 || ::symlinkat(target.data(), to.get(), as.c_str()) != 0)
            return fail_errno("create", as, errno);
        (void)!::fchownat(to.get(), as.c_str(), owner_.user, owner_.group, AT_SYMLINK_NOFOLLOW);
        return {};
    }

    Result<void> file(const UniqueFd& from, const std::string& name, const UniqueFd& to,
                      const std::string& as, const struct stat& info) const {
        const UniqueFd source{
            ::openat(from.get(), name.c_str(), O_RDONLY | O_NOFOLLOW | O_CLOEXEC)};
        const UniqueFd target = drivers::open_private(to.get(), as, O_WRONLY | O_EXCL);
        if (!source.valid() || !target.valid()) return fail_errno("create", as, errno);
        for (;;) {
            constexpr std::size_t part = 16UL << 20U;
            const ssize_t sent = ::sendfile(target.get(), source.get(), nullptr, part);
            if (sent == 0) break;
            if (sent < 0 && errno != EINTR) return fail_errno("write", as, errno);
        }
        (void)!::fchown(target.get(), owner_.user, owner_.group);
        if (::fchmod(target.get(), info.st_mode & 0777U) != 0)
            return fail_errno("write", as, errno);
        return {};
    }

    Owner owner_;
    bool moves_;
};

Owner owner_of(const UniqueFd& folder) {
    struct stat info{};
    (void)::fstat(folder.get(), &info);
    return {info.st_uid, info.st_gid};
}

}  // namespace

Result<void> put_tree(const std::string& from, const SafePath& to, bool moves,
                      std::optional<Owner> owner) {
    const UniqueFd source{::open(from.c_str(), folder_flags)};
    if (!source.valid()) return fail_errno("open", from, errno);
    const auto target = open_safe_directory(to);
    if (!target) return tl::unexpected{target.error()};
    // The allocation's standard directories have a different mode, so they keep their owners.
    struct stat info{};
    if (owner && ::fstat(target->get(), &info) == 0 &&
        (info.st_mode & 07777U) == drivers::readable_directory) {
        (void)!::fchown(target->get(), owner->user, owner->group);
    }
    auto put = TreeWriter{owner.value_or(owner_of(*target)), moves}.all(source, *target);
    if (!put) return fail(put.error().code, to.whole() + ": " + put.error().message);
    return {};
}

Result<void> put_only_file(const std::string& from, const SafePath& to, bool moves,
                           std::optional<Owner> owner) {
    const UniqueFd source{::open(from.c_str(), folder_flags)};
    if (!source.valid()) return fail_errno("open", from, errno);
    const auto names = TreeWriter::names_in(source);
    const std::size_t slash = to.path.rfind('/');
    const std::string above = slash == std::string::npos ? "" : to.path.substr(0, slash);
    if (names.size() != 1 || to.path.empty())
        return fail(Errc::invalid_argument, to.whole() + ": must be the path of one file");
    const auto target = open_safe_directory({to.root, above});
    if (!target) return tl::unexpected{target.error()};
    return TreeWriter{owner.value_or(owner_of(*target)), moves}.one(source, names[0], *target,
                                                                    to.path.substr(slash + 1));
}

}  // namespace drover::agent
