// One entry of the agent's log, and its text and JSON formats, which match Nomad's.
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
    std::string location{};  // such as "agent/daemon/agent.cpp:12"; empty if not logged
};

[[nodiscard]] std::string_view name_of(LogLevel level);

// These functions do not append a newline.
[[nodiscard]] std::string text_without_time(const LogLine& line);
[[nodiscard]] std::string text_of(const LogLine& line);
[[nodiscard]] std::string json_of(const LogLine& line);

}  // namespace drover::agent
