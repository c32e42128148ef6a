// Distributes log lines to subscribers. See subscription.hpp.
#include "agent/log/subscription.hpp"

#include <algorithm>
#include <atomic>
#include <mutex>
#include <utility>
#include <vector>

#include "agent/log/line.hpp"

namespace drover::agent {
namespace {

std::mutex watches_mutex;
std::vector<LogSubscription*> watches;
std::atomic<LogLevel> lowest_watched{LogLevel::off};

}  // namespace

LogSubscription::LogSubscription(LogLevel level, bool json, std::function<void()> on_lines)
    : level_{level}, json_{json}, on_lines_{std::move(on_lines)} {
    const std::lock_guard lock{watches_mutex};
    watches.push_back(this);
    note_lowest_level();
}

LogSubscription::~LogSubscription() {
    const std::lock_guard lock{watches_mutex};
    std::erase(watches, this);
    note_lowest_level();
}

void LogSubscription::note_lowest_level() {
    LogLevel lowest = LogLevel::off;
    for (const LogSubscription* watch : watches) lowest = std::min(lowest, watch->level_);
    lowest_watched = lowest;
}

std::string LogSubscription::take() {
    const std::lock_guard lock{watches_mutex};
    if (dropped_ != 0) {
        const std::string text = "Monitor dropped " + std::to_string(std::exchange(dropped_, 0)) +
                                 " logs during monitor request";
        const LogLine line{std::chrono::system_clock::now(), LogLevel::warn, "monitor", text};
        lines_.append(json_ ? json_of(line) : text_of(line)).append("\n");
    }
    return std::exchange(lines_, {});
}

bool LogSubscription::any_wants(LogLevel level) { return level >= lowest_watched.load(); }

void LogSubscription::publish_to_all(const LogLine& line) {
    std::string text;
    std::string json;
    const std::lock_guard lock{watches_mutex};
    for (LogSubscription* watch : watches) {
        if (line.level < watch->level_) continue;
        std::string& form = watch->json_ ? json : text;
        if (form.empty()) form = (watch->json_ ? json_of(line) : text_of(line)) + "\n";
        const bool is_first = watch->lines_.empty() && watch->dropped_ == 0;
        if (watch->dropped_ == 0 && watch->lines_.size() + form.size() <= bytes_max) {
            watch->lines_ += form;
        } else {
            ++watch->dropped_;
        }
        if (is_first && watch->on_lines_) watch->on_lines_();
    }
}

}  // namespace drover::agent
