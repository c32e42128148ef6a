#include "agent/log.hpp"

#include <spdlog/sinks/stdout_sinks.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <atomic>
#include <memory>
#include <utility>

#include "agent/log_line.hpp"
#include "agent/log_watch.hpp"

namespace drover::agent {
namespace {

std::atomic<bool> as_json{false};
std::atomic<LogLevel> own_level{LogLevel::info};

spdlog::logger& logger() {
    static const std::shared_ptr<spdlog::logger> one = [] {
        auto made = std::make_shared<spdlog::logger>(
            "drover", std::make_shared<spdlog::sinks::stdout_sink_mt>());
        made->set_pattern("%v");
        made->flush_on(spdlog::level::trace);
        return made;
    }();
    return *one;
}

}  // namespace

LogLevel level_of(Severity severity) {
    switch (severity) {
        case Severity::debug:
            return LogLevel::debug;
        case Severity::info:
            return LogLevel::info;
        case Severity::warning:
            return LogLevel::warn;
        case Severity::error:
            return LogLevel::error;
    }
    return LogLevel::info;
}

Result<LogLevel> parse_log_level(std::string_view name) {
    std::string upper{name};
    std::transform(upper.begin(), upper.end(), upper.begin(),
                   [](char c) { return c >= 'a' && c <= 'z' ? static_cast<char>(c - 32) : c; });
    if (upper == "WARNING") upper = "WARN";
    if (upper == "ERR") upper = "ERROR";
    for (const LogLevel level : {LogLevel::trace, LogLevel::debug, LogLevel::info, LogLevel::warn,
                                 LogLevel::error, LogLevel::off}) {
        if (name_of(level) == upper) return level;
    }
    return fail(Errc::invalid_argument, "log_level \"" + std::string{name} +
                                            "\": must be TRACE, DEBUG, INFO, WARN, ERROR or OFF");
}

void configure_log(LogLevel level, bool json) {
    own_level = level;
    as_json = json;
}

void log(LogLevel level, std::string_view part, const std::string& text) {
    const LogLine line{std::chrono::system_clock::now(), level, part, text};
    if (LogWatch::any_wants(level)) LogWatch::tell_all(line);
    if (level >= own_level.load()) logger().info(as_json ? json_of(line) : "    " + text_of(line));
}

}  // namespace drover::agent
