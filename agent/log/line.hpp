// One event of the agent's log, and its two forms: the text and the JSON of Nomad's logger.
#pragma once

#include <chrono>
#include <string>
#include <string_view>

#include "agent/log/log.hpp"

namespace drover::agent {

struct LogLine {
    std::chrono::system_clock::time_point time;
    LogLevel level{};
    std::string_view part, text;
    std::string location{};  // "agent/daemon/agent.cpp:12"; empty where it is not wanted
};

[[nodiscard]] std::string_view name_of(LogLevel level);

// None of these ends with a newline.
[[nodiscard]] std::string text_without_time(const LogLine& line);
[[nodiscard]] std::string text_of(const LogLine& line);
[[nodiscard]] std::string json_of(const LogLine& line);

}  // namespace drover::agent
