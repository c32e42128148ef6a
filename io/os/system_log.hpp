// Writes to syslog, or to the Application event log on Windows. The numbers are those of RFC 5424.
#pragma once

#include <string>

namespace drover::os {

enum class LogSeverity : int { error = 3, warning, notice, info, debug };

// Returns a warning if nothing receives the lines now, or else an empty string.
[[nodiscard]] std::string open_system_log(int facility);
void write_system_log(int facility, LogSeverity severity, const std::string& line);

}  // namespace drover::os
