// Outside Linux, a node adopts nothing.
#include "agent/migration/takeover.hpp"

#include "agent/log/log.hpp"

namespace drover::agent {

Result<drivers::UniqueFd> take_over_from_nomad(const Config& config) {
    if (config.takes_over)
        log(LogLevel::warn, "client", "take_over adopts no task: it needs Linux");
    return drivers::UniqueFd{};
}

bool is_back_with_nomad(const Config& /*config*/) { return false; }

}  // namespace drover::agent
