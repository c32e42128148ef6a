#include "agent/log/log.hpp"

#include <spdlog/sinks/stdout_sinks.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <memory>
#include <mutex>
#include <utility>

#include "agent/log/line.hpp"
#include "agent/log/rotating_file.hpp"
#include "agent/log/subscription.hpp"
#include "io/os/system_log.hpp"

namespace drover::agent {
namespace {

constexpr unsigned log_file_mode = 0640;

std::atomic<bool> as_json{false}, with_location{false};
std::atomic<LogLevel> own_level{LogLevel::info};

// Beside the standard output. A reload replaces them as a whole.
struct Outputs {
    std::unique_ptr<RotatingFile> file;  // both logs are rotated in the same way
    bool file_fails{};
    std::optional<int> facility;
};
std::mutex outputs_mutex;
Outputs outputs;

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

void print(const LogLine& line) { logger().info(as_json ? json_of(line) : "    " + text_of(line)); }

std::string upper_case(std::string_view name) {
    std::string upper{name};
    std::transform(upper.begin(), upper.end(), upper.begin(),
                   [](char c) { return c >= 'a' && c <= 'z' ? static_cast<char>(c - 32) : c; });
    return upper;
}

Result<int> parse_facility(const std::string& name) {
    constexpr std::array<std::pair<std::string_view, int>, 20> facilities{{
        {"KERN", 0},      {"USER", 1},    {"MAIL", 2},    {"DAEMON", 3},  {"AUTH", 4},
        {"SYSLOG", 5},    {"LPR", 6},     {"NEWS", 7},    {"UUCP", 8},    {"CRON", 9},
        {"AUTHPRIV", 10}, {"FTP", 11},    {"LOCAL0", 16}, {"LOCAL1", 17}, {"LOCAL2", 18},
        {"LOCAL3", 19},   {"LOCAL4", 20}, {"LOCAL5", 21}, {"LOCAL6", 22}, {"LOCAL7", 23},
    }};
    for (const auto& [known, number] : facilities) {
        if (known == upper_case(name)) return number;
    }
    return fail(Errc::invalid_argument,
                "syslog_facility \"" + name + "\": write one such as DAEMON, or LOCAL0 to LOCAL7");
}

// As Nomad maps them: syslog's own "info" stands for DEBUG.
os::LogSeverity priority_of(LogLevel level) {
    using enum os::LogSeverity;
    constexpr std::array priorities{debug, info, notice, warning, error, error};
    return priorities.at(static_cast<std::size_t>(level));
}

// Null for a device or a pipe, such as /dev/stdout.
Result<std::unique_ptr<RotatingFile>> open_log_file(const LogOutputs& wanted) {
    std::error_code error;
    std::filesystem::path path = std::filesystem::absolute(wanted.file, error);
    if (!path.has_filename() || std::filesystem::is_directory(path, error)) path /= "nomad.log";
    const auto found = std::filesystem::status(path, error);
    if (std::filesystem::is_other(found)) return nullptr;
    // An operator may have closed the file further.
    const unsigned mode =
        error ? log_file_mode : static_cast<unsigned>(found.permissions()) & 0777U;
    const RotatingFile::Limits rotation{wanted.rotate_duration,
                                     static_cast<std::uint64_t>(wanted.rotate_bytes),
                                     static_cast<std::uint32_t>(wanted.rotate_max_files)};
    auto file = std::make_unique<RotatingFile>(path, mode, rotation);
    if (const auto opened = file->open(); !opened)
        return fail(Errc::invalid_argument, "log_file: " + opened.error().message);
    return file;
}

void write_to_outputs(const LogLine& line) {
    const std::lock_guard lock{outputs_mutex};
    if (outputs.facility) {
        const std::string text = as_json ? json_of(line) : text_without_time(line);
        os::write_system_log(*outputs.facility, priority_of(line.level), text);
    }
    if (!outputs.file) return;
    std::string text = (as_json ? json_of(line) : text_of(line)) + "\n";
    const auto written = outputs.file->append(text);
    if (std::exchange(outputs.file_fails, !written) || written) return;
    const std::string trouble =
        "log_file: " + written.error().message + "; log lines are lost there until this is fixed";
    print({line.time, LogLevel::error, "agent", trouble});
}

// With its folder: "agent/daemon/agent.cpp:12".
std::string place_text(const std::source_location& where) {
    const std::filesystem::path file{where.file_name()};
    return (file.parent_path().filename() / file.filename()).generic_string() + ":" +
           std::to_string(where.line());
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
    std::string upper = upper_case(name);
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

Result<void> check_log(std::string_view level, const LogOutputs& wanted) {
    if (const auto parsed = parse_log_level(level); !parsed)
        return tl::unexpected{parsed.error()};
    if (const auto facility = parse_facility(wanted.syslog_facility); !facility)
        return tl::unexpected{facility.error()};
    return {};
}

Result<void> configure_log(std::string_view level, bool json,
                                         const LogOutputs& wanted) {
    if (auto checked = check_log(level, wanted); !checked) return checked;
    Outputs next;
    if (!wanted.file.empty()) {
        auto file = open_log_file(wanted);
        if (!file) return tl::unexpected{file.error()};
        next.file = std::move(*file);
    }
    const bool lacks_file = !wanted.file.empty() && !next.file;
    std::string syslog_warning;
    if (wanted.syslog) {
        next.facility = *parse_facility(wanted.syslog_facility);
        syslog_warning = os::open_system_log(*next.facility);
    }
    {
        const std::lock_guard lock{outputs_mutex};
        outputs = std::move(next);
    }
    with_location = wanted.include_location;
    configure_log(*parse_log_level(level), json);
    if (lacks_file) {
        log(LogLevel::warn, "agent",
            "log_file \"" + wanted.file + "\" has no effect: it is not a regular file");
    }
    if (!syslog_warning.empty()) log(LogLevel::warn, "agent", "enable_syslog: " + syslog_warning);
    return {};
}

bool is_logged(LogLevel level) {
    return level >= own_level.load() || LogSubscription::any_wants(level);
}

void log(LogLevel level, std::string_view part, const std::string& text,
         const std::source_location& where) {
    if (!is_logged(level)) return;
    const LogLine line{std::chrono::system_clock::now(), level, part, text,
                       with_location ? place_text(where) : std::string{}};
    if (LogSubscription::any_wants(level)) LogSubscription::publish_to_all(line);
    if (level < own_level.load()) return;
    print(line);
    write_to_outputs(line);
}

}  // namespace drover::agent
