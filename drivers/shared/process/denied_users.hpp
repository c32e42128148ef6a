// Enforces a driver's denied_host_uids and denied_host_gids options.
#pragma once

#include <string>

#include "drivers/shared/plugin/config.hpp"
#include "engine/base/result.hpp"

namespace drover::drivers {

struct DeniedUsers {
    std::string uids;  // ID ranges, such as "0,10-20"
    std::string gids;

    // Reads both options from the driver's plugin block.
    void read(ConfigReader& reader);
    // Returns an error if either option is malformed.
    [[nodiscard]] Result<void> check(const std::string& driver) const;
    // Returns an error if a task may not run as `user`. An empty name means the agent's user.
    [[nodiscard]] Result<void> allow(const std::string& driver, const std::string& user) const;
};

}  // namespace drover::drivers
