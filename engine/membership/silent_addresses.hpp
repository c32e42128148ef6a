// Tracks the configured join addresses that do not answer, so that each is logged once when the
// failure persists and once when it recovers.
#pragma once

#include <map>
#include <string>

#include "engine/base/time.hpp"

namespace drover::membership {

// A failure is logged only after this long, so that servers that start together stay quiet.
inline constexpr Duration log_delay = std::chrono::seconds{10};

class SilentAddresses {
public:
    // Records a failure. Returns true if it should be logged now.
    [[nodiscard]] bool failed(const std::string& address, Instant now) {
        Silence& silence = silent_.try_emplace(address, Silence{now}).first->second;
        if (silence.reported || now - silence.since < log_delay) return false;
        return silence.reported = true;
    }
    [[nodiscard]] bool answered(const std::string& address) {
        const auto found = silent_.find(address);
        if (found == silent_.end()) return false;
        const bool reported = found->second.reported;
        silent_.erase(found);
        return reported;
    }

private:
    struct Silence {
        Instant since;
        bool reported = false;
    };
    std::map<std::string, Silence> silent_;
};

}  // namespace drover::membership
