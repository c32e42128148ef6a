// The agent's own log: one line an event, with time, level and the part of the agent that speaks.
// It goes to standard output, and where that is configured to a file and to syslog;
// subscription.hpp subscribes to it. The engine's Report effects end here.
#pragma once

#include <cstdint>
#include <source_location>
#include <string>
#include <string_view>

#include "engine/base/report.hpp"
#include "engine/base/result.hpp"
#include "engine/base/time.hpp"

namespace drover::agent {

// Where the log goes beside the standard output.
struct LogOutputs {
    std::string file;
    Duration rotate_duration{std::chrono::hours{24}};
    std::int64_t rotate_bytes{}, rotate_max_files{};  // 0: no limit
    bool syslog{};
    std::string syslog_facility{"LOCAL0"};
    bool include_location{};
};

enum class LogLevel : std::uint8_t { trace, debug, info, warn, error, off };

[[nodiscard]] LogLevel level_of(Severity severity);
[[nodiscard]] Result<LogLevel> parse_log_level(std::string_view name);
// Lines before the first call go out at level info.
void configure_log(LogLevel level, bool json);
// Whether the keys of the log have valid values. It opens nothing.
[[nodiscard]] Result<void> check_log(std::string_view level, const LogOutputs& wanted);
// Level, form, file and syslog; at any time. After an error everything stays as it was.
[[nodiscard]] Result<void> configure_log(std::string_view level, bool json,
                                         const LogOutputs& wanted);

// For a caller whose line is costly to make.
[[nodiscard]] bool is_logged(LogLevel level);
void log(LogLevel level, std::string_view part, const std::string& text,
         const std::source_location& where = std::source_location::current());

}  // namespace drover::agent
