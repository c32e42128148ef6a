// Warnings that strangers can cause as often as they like. Each is logged once a minute at most,
// and only so many different ones, so that nobody fills the disk with them.
#pragma once

#include <mutex>
#include <set>
#include <string>
#include <string_view>

#include "agent/log/log.hpp"
#include "io/runtime/clock.hpp"

namespace drover::agent {

// Any thread.
class SeldomLog {
public:
    explicit SeldomLog(std::string_view part) : part_{part} {}

    void warn(const std::string& text) { say(text, text); }
    // `remote` is "host:port"; the port differs with each attempt.
    void rejected(const std::string& remote, const std::string& reason) {
        say(remote.substr(0, remote.rfind(':')) + reason,
            "connection from " + remote + " was rejected: " + reason);
    }

private:
    static constexpr std::size_t lines_max = 100;  // a minute

    void say(const std::string& key, const std::string& text) {
        const std::lock_guard lock{mutex_};
        if (const Instant now = io::now(); now >= until_) {
            until_ = now + std::chrono::minutes{1};
            said_.clear();
        }
        if (said_.size() >= lines_max || !said_.insert(key).second) return;
        log(LogLevel::warn, part_,
            said_.size() < lines_max ? text : text + "; more of these are left out for a minute");
    }

    const std::string part_;
    std::mutex mutex_;
    Instant until_;
    std::set<std::string> said_;
};

}  // namespace drover::agent
