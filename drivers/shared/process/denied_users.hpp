// Users and groups as which no task may run, as an operator lists them for a driver.
#pragma once

#include <string>

#include "drivers/shared/plugin/config.hpp"
#include "engine/base/result.hpp"

namespace drover::drivers {

struct DeniedUsers {
    std::string uids;  // ranges: "0,10-20"
    std::string gids;

    // From the plugin block of a driver.
    void read(ConfigReader& reader);
    // Refuses texts that are no such ranges.
    [[nodiscard]] Result<void> check(const std::string& driver) const;
    // Refuses the user of a task; an empty one is the agent's own.
    [[nodiscard]] Result<void> allow(const std::string& driver, const std::string& user) const;
};

}  // namespace drover::drivers
