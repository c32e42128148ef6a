// See directory_access.hpp. A POSIX ACL is an extended attribute in the kernel's format, and is
// simple enough to write here without libacl.
#include "drivers/shared/os/directory_access.hpp"

#include <endian.h>
#include <fcntl.h>
#include <linux/posix_acl.h>
#include <linux/posix_acl_xattr.h>
#include <sys/stat.h>
#include <sys/xattr.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <set>
#include <vector>

#include "io/os/files/posix.hpp"
#include "io/os/files/tree_walk.hpp"

namespace drover::drivers {
namespace {

constexpr const char* access_list = "system.posix_acl_access";
constexpr std::size_t users_max = 256;
constexpr int folder_flags = O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC;

// Returns the users that the directory's ACL already lists.
std::set<uid_t> users_of(int directory) {
    std::vector<char> bytes(sizeof(posix_acl_xattr_header) +
                            (users_max + 8) * sizeof(posix_acl_xattr_entry));
    const ssize_t size = ::fgetxattr(directory, access_list, bytes.data(), bytes.size());
    std::set<uid_t> users;
    for (std::size_t at = sizeof(posix_acl_xattr_header);
         size > 0 && at + sizeof(posix_acl_xattr_entry) <= static_cast<std::size_t>(size);
         at += sizeof(posix_acl_xattr_entry)) {
        posix_acl_xattr_entry entry{};
        std::memcpy(&entry, bytes.data() + at, sizeof entry);
        if (le16toh(entry.e_tag) == ACL_USER) users.insert(le32toh(entry.e_id));
    }
    return users;
}

std::string list_for(const std::set<uid_t>& users) {
    const posix_acl_xattr_header header{htole32(POSIX_ACL_XATTR_VERSION)};
    std::string bytes{reinterpret_cast<const char*>(&header), sizeof header};
    const auto add = [&](int tag, int permissions, std::uint32_t id) {
        const posix_acl_xattr_entry entry{htole16(static_cast<std::uint16_t>(tag)),
                                          htole16(static_cast<std::uint16_t>(permissions)),
                                          htole32(id)};
        bytes.append(reinterpret_cast<const char*>(&entry), sizeof entry);
    };
    const auto nobody = static_cast<std::uint32_t>(ACL_UNDEFINED_ID);
    add(ACL_USER_OBJ, ACL_READ | ACL_WRITE | ACL_EXECUTE, nobody);
    for (const uid_t user : users) add(ACL_USER, ACL_EXECUTE, user);
    add(ACL_GROUP_OBJ, 0, nobody);
    add(ACL_MASK, ACL_EXECUTE, nobody);
    add(ACL_OTHER, 0, nobody);
    return bytes;
}

// Changes the owner of the contents recursively. This is safe because no other user could reach the
// directory so far, so none can have planted links. An owner or group that differs from the
// directory's `former` one was chosen by the job and is kept.
void chown_contents(int directory, const struct stat& former, uid_t user, gid_t group) {
    for (TreeWalk walk{directory}; const auto entry = walk.next();) {
        const os::FileStatus& file = entry->status;
        if (!file.is_directory() && file.links > 1) continue;
        os::set_owner_at(entry->folder, entry->name, file.user == former.st_uid ? user : file.user,
                         file.group == former.st_gid ? group : file.group);
    }
}

}  // namespace

Result<void> allow_traversal(const std::string& directory, uid_t user) {
    const UniqueFd opened{::open(directory.c_str(), folder_flags)};
    if (!opened.valid()) return fail_errno("cannot open directory", directory, errno);
    std::set<uid_t> users = users_of(opened.get());
    if (users.size() >= users_max || !users.insert(user).second) return {};
    const std::string list = list_for(users);
    if (::fsetxattr(opened.get(), access_list, list.data(), list.size(), 0) == 0) return {};
    if (errno == ENOTSUP) return allow_traversal_for_all(directory);
    return fail_errno("cannot let another user into", directory, errno);
}

Result<void> allow_traversal_for_all(const std::string& directory) {
    const UniqueFd opened{::open(directory.c_str(), folder_flags)};
    if (!opened.valid() && errno == ENOENT) return {};
    struct stat info{};
    if (!opened.valid() || ::fstat(opened.get(), &info) != 0) {
        return fail_errno("cannot open directory", directory, errno);
    }
    constexpr mode_t passage = 0011;
    if ((info.st_mode & passage) == passage) return {};
    if (::fchmod(opened.get(), (info.st_mode & 07777U) | passage) == 0) return {};
    return fail_errno("cannot let other users through", directory, errno);
}

Result<void> chown_directory(const std::string& directory, uid_t user, gid_t group) {
    UniqueFd opened{::open(directory.c_str(), folder_flags)};
    if (!opened.valid() && errno == ENOENT) return {};
    struct stat info{};
    if (!opened.valid() || ::fstat(opened.get(), &info) != 0) {
        return fail_errno("cannot open directory", directory, errno);
    }
    if (info.st_uid == user) return {};
    if ((info.st_mode & 0077U) == 0) {
        chown_contents(opened.get(), info, user, group);
    }
    if (::fchmod(opened.get(), private_directory) != 0 ||
        ::fchown(opened.get(), user, group) != 0) {
        return fail_errno("cannot give away", directory, errno);
    }
    return {};
}

}  // namespace drover::drivers
