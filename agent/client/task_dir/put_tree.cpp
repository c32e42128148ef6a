#include "agent/client/task_dir/put_tree.hpp"

#include <cerrno>
#include <charconv>
#include <vector>

#include "io/os/directory.hpp"
#include "io/os/file_status.hpp"
#include "io/os/processes/user.hpp"

namespace drover::agent {
namespace {

using drivers::fail_errno;
using drivers::UniqueFd;

constexpr int open_folder_flags = O_RDONLY | os::only_directory | os::no_follow;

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
        const auto status = os::status_at(from.get(), name, os::no_follow);
        if (!status) return fail_errno("read", name, errno);
        if (status->is_directory()) return folder(from, name, to, as);
        if (!os::remove_at(to.get(), as) && errno != ENOENT)
            return fail_errno("replace", as, errno);
        if (moves_) {
            os::set_owner_at(from.get(), name, owner_.user, owner_.group);
            if (os::rename_at(from.get(), name, to.get(), as)) return {};
            if (errno != EXDEV) return fail_errno("move", as, errno);
        }
        return status->is_link() ? link(from, name, to, as)
                                 : file(from, name, to, as, status->mode);
    }

    static std::vector<std::string> names_in(const UniqueFd& folder) {
        auto names = os::names_in(folder.get()).value_or(std::vector<std::string>{});
        std::erase_if(names, [](const std::string& name) { return !drivers::is_plain_name(name); });
        return names;
    }

private:
    Result<void> folder(const UniqueFd& from, const std::string& name, const UniqueFd& to,
                        const std::string& as) {
        const bool made = os::make_directory_at(to.get(), as, drivers::private_directory);
        if (!made && errno != EEXIST) return fail_errno("create", as, errno);
        const UniqueFd source{os::open_at(from.get(), name, open_folder_flags)};
        const UniqueFd target{os::open_at(to.get(), as, open_folder_flags)};
        if (!source.valid() || !target.valid()) return fail_errno("open", as, errno);
        if (made) {
            os::set_owner(target.get(), owner_.user, owner_.group);
            os::set_mode(target.get(), drivers::readable_directory);
        }
        return all(source, target);
    }

    Result<void> link(const UniqueFd& from, const std::string& name, const UniqueFd& to,
                      const std::string& as) const {
        const auto target = os::read_link_at(from.get(), name);
        if (!target || !os::make_link_at(to.get(), as, *target))
            return fail_errno("create", as, errno);
        os::set_owner_at(to.get(), as, owner_.user, owner_.group);
        return {};
    }

    Result<void> file(const UniqueFd& from, const std::string& name, const UniqueFd& to,
                      const std::string& as, unsigned mode) const {
        const UniqueFd source{os::open_at(from.get(), name, O_RDONLY | os::no_follow)};
        const UniqueFd target = drivers::open_private(to.get(), as, O_WRONLY | O_EXCL);
        if (!source.valid() || !target.valid()) return fail_errno("create", as, errno);
        for (;;) {
            const ssize_t sent = os::copy_some(source.get(), target.get());
            if (sent == 0) break;
            if (sent < 0 && errno != EINTR) return fail_errno("write", as, errno);
        }
        os::set_owner(target.get(), owner_.user, owner_.group);
        if (!os::set_mode(target.get(), mode & 0777U)) return fail_errno("write", as, errno);
        return {};
    }

    Owner owner_;
    bool moves_;
};

Owner owner_of(const UniqueFd& folder) {
    const os::FileStatus status = os::status_of(folder.get()).value_or(os::FileStatus{});
    return {status.user, status.group};
}

}  // namespace

std::optional<Owner> owner_named(const std::string& name) {
    if (const auto ids = drivers::resolve_user(name)) return Owner{ids->user, ids->group};
    Owner owner;
    const char* const end = name.data() + name.size();
    const auto user = std::from_chars(name.data(), end, owner.user);
    if (user.ec != std::errc{} || (user.ptr != end && *user.ptr != ':')) return std::nullopt;
    if (user.ptr != end) std::from_chars(user.ptr + 1, end, owner.group);
    return owner;
}

Result<void> put_tree(const std::string& from, const SafePath& to, bool moves,
                      std::optional<Owner> owner) {
    const UniqueFd source{os::open_file(from, open_folder_flags)};
    if (!source.valid()) return fail_errno("open", from, errno);
    const auto target = open_safe_directory(to);
    if (!target) return tl::unexpected{target.error()};
    // The allocation's standard directories have a different mode, so they keep their owners.
    const auto status = os::status_of(target->get());
    if (owner && status && status->mode == drivers::readable_directory) {
        os::set_owner(target->get(), owner->user, owner->group);
    }
    auto put = TreeWriter{owner.value_or(owner_of(*target)), moves}.all(source, *target);
    if (!put) return fail(put.error().code, to.whole() + ": " + put.error().message);
    return {};
}

Result<void> put_only_file(const std::string& from, const SafePath& to, bool moves,
                           std::optional<Owner> owner) {
    const UniqueFd source{os::open_file(from, open_folder_flags)};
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
