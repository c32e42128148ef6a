// Formats a log line as text or JSON. See line.hpp.
#include "agent/log/line.hpp"

#include <algorithm>
#include <array>
#include <ctime>

#include "engine/base/text.hpp"
#include "io/os/calendar.hpp"

namespace drover::agent {
namespace {

constexpr std::size_t level_width = 7;  // the length of "[ERROR]"

// Formats local time. Text uses milliseconds and "+0100"; JSON uses microseconds and "+01:00". UTC
// is written as "Z".
std::string time_text(std::chrono::system_clock::time_point time, bool for_json) {
    const auto whole = std::chrono::floor<std::chrono::seconds>(time);
    const std::time_t seconds = std::chrono::system_clock::to_time_t(whole);
    std::tm parts{};
    ::localtime_r(&seconds, &parts);
    std::array<char, 40> buffer{};
    std::string text(buffer.data(),
                     std::strftime(buffer.data(), buffer.size(), "%Y-%m-%dT%H:%M:%S.", &parts));
    const auto micros = std::chrono::duration_cast<std::chrono::microseconds>(time - whole);
    text += std::to_string(1'000'000 + micros.count()).substr(1, for_json ? 6 : 3);
    return text + os::zone_text(parts, seconds, for_json ? ":" : "");
}

std::string json_text(std::string_view text) {
    std::string quoted = "\"";
    for (const char c : repaired_utf8(text)) {
        if (c == '"' || c == '\\' || c == '\n') quoted += '\\';
        quoted += c == '\n' ? 'n' : static_cast<unsigned char>(c) < 0x20 ? ' ' : c;
    }
    return quoted + "\"";
}

}  // namespace

std::string_view name_of(LogLevel level) {
    constexpr std::array<std::string_view, 6> names{"TRACE", "DEBUG", "INFO",
                                                    "WARN",  "ERROR", "OFF"};
    return names.at(static_cast<std::size_t>(level));
}

std::string text_without_time(const LogLine& line) {
    std::string text = "[";
    text.append(name_of(line.level)).append("]");
    text.resize(level_width + 1, ' ');
    if (!line.location.empty()) text.append(line.location).append(": ");
    return text.append(line.part).append(": ").append(escaped_for_terminal(line.text));
}

std::string text_of(const LogLine& line) {
    return time_text(line.time, false) + " " + text_without_time(line);
}

std::string json_of(const LogLine& line) {
    std::string level{name_of(line.level)};
    std::ranges::transform(level, level.begin(), [](char c) { return static_cast<char>(c + 32); });
    std::string json = "{";
    if (!line.location.empty()) json += "\"@caller\":" + json_text(line.location) + ",";
    return json + "\"@level\":\"" + level + "\",\"@message\":" + json_text(line.text) +
           ",\"@module\":" + json_text(line.part) + ",\"@timestamp\":\"" +
           time_text(line.time, true) + "\"}";
}

}  // namespace drover::agent
