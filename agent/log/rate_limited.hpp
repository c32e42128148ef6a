// A rate limit for warnings that unauthenticated peers can trigger at will. Each warning is logged
// at most once a minute, and the number of distinct warnings is capped, so a peer cannot fill the
// disk.
#pragma once

#include <mutex>
#include <set>
#include <string>
#include <string_view>

#include "agent/log/log.hpp"
#include "io/runtime/clock.hpp"

namespace drover::agent {

// Thread-safe.
class RateLimitedLog {
public:
    explicit RateLimitedLog(std::string_view part) : part_{part} {}

    void warn(const std::string& text) { say(text, text); }
    // `remote` is "host:port". The rate limit ignores the port, which changes with each attempt.
    void rejected(const std::string& remote, const std::string& reason) {
        say(remote.substr(0, remote.rfind(':')) + reason,
            "connection from " + remote + " was rejected: " + reason);
    }

private:
    static constexpr std::size_t lines_max = 100;  // per minute

    void say(const std::string& key, const std::string& text) {
        const std::lock_guard lock{mutex_};
        if (const Instant now = io::now(); now >= until_) {
            until_ = now + std::chrono::minutes{1};
            logged_.clear();
        }
        if (logged_.size() >= lines_max || !logged_.insert(key).second) return;
        log(LogLevel::warn, part_,
            logged_.size() < lines_max ? text
                                       : text + "; further warnings are suppressed for a minute");
    }

    const std::string part_;
    std::mutex mutex_;
    Instant until_;
    std::set<std::string> logged_;
};

}  // namespace drover::agent
