#include "io/os/processes/user.hpp"

#include <grp.h>
#include <pwd.h>

#include <charconv>

namespace drover::drivers {

Result<UserIds> resolve_user(const std::string& user) {
    std::vector<char> buffer(16384);
    passwd entry{};
    passwd* found = nullptr;
    uid_t number = 0;
    const auto parsed = std::from_chars(user.data(), user.data() + user.size(), number);
    const bool numeric = parsed.ec == std::errc{} && parsed.ptr == user.data() + user.size();
    if (numeric) {
        ::getpwuid_r(number, &entry, buffer.data(), buffer.size(), &found);
    } else {
        ::getpwnam_r(user.c_str(), &entry, buffer.data(), buffer.size(), &found);
    }
    if (found == nullptr) {
        return fail(Errc::not_found, "user \"" + user + "\" does not exist on this host");
    }
    UserIds ids{entry.pw_uid, entry.pw_gid, std::vector<gid_t>(256)};
    int count = static_cast<int>(ids.groups.size());
    if (::getgrouplist(entry.pw_name, entry.pw_gid, ids.groups.data(), &count) < 0) {
        return fail(Errc::unsupported, "user \"" + user + "\" is in more than 256 groups");
    }
    ids.groups.resize(static_cast<std::size_t>(count));
    return ids;
}

}  // namespace drover::drivers
