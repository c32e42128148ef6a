#include "drivers/shared/process/denied_users.hpp"

#include <cstdint>
#include <utility>

#include "drivers/shared/os/id_ranges.hpp"
#include "io/os/process.hpp"
#include "io/os/processes/user.hpp"

namespace drover::drivers {
namespace {

Result<void> refuse_id(const std::string& key, const std::string& ranges, std::uint64_t id,
                       const std::string& user) {
    if (!is_in_ranges(ranges, id).value_or(true)) return {};
    return fail(Errc::permission_denied, "user \"" + user + "\" has id " + std::to_string(id) +
                                             ", which " + key + " of the agent forbids");
}

}  // namespace

void DeniedUsers::read(ConfigReader& reader) {
    uids = reader.text("denied_host_uids").value_or("");
    gids = reader.text("denied_host_gids").value_or("");
}

Result<void> DeniedUsers::check(const std::string& driver) const {
    for (const auto& [key, ranges] :
         {std::pair{"denied_host_uids", &uids}, std::pair{"denied_host_gids", &gids}}) {
        if (is_in_ranges(*ranges, 0)) continue;
        return fail(Errc::invalid_argument, "plugin \"" + driver + "\": " + key + " \"" + *ranges +
                                                "\": must be a list of ids such as \"0,10-20\"");
    }
    return {};
}

Result<void> DeniedUsers::allow(const std::string& driver, const std::string& user) const {
    if (uids.empty() && gids.empty()) return {};
    if (auto checked = check(driver); !checked) return checked;
    UserIds ids{os::own_user(), os::own_group(), {}};
    if (!user.empty()) {
        auto resolved = resolve_user(user);
        if (!resolved) return tl::unexpected{resolved.error()};
        ids = std::move(*resolved);
    }
    if (auto refused = refuse_id("denied_host_uids", uids, ids.user, user); !refused)
        return refused;
    ids.groups.push_back(ids.group);
    for (const unsigned group : ids.groups) {
        if (auto refused = refuse_id("denied_host_gids", gids, group, user); !refused) {
            return refused;
        }
    }
    return {};
}

}  // namespace drover::drivers
