#include "io/os/system_log.hpp"

#include <syslog.h>
#include <unistd.h>

namespace drover::os {

std::string open_system_log(int facility) {
    ::openlog("drover", LOG_PID, facility << 3);
    if (::access(_PATH_LOG, W_OK) == 0) return {};
    return "lines are lost until a syslog daemon listens at " _PATH_LOG;
}

void write_system_log(int facility, LogSeverity severity, const std::string& line) {
    ::syslog(facility << 3 | static_cast<int>(severity), "%s", line.c_str());
}

}  // namespace drover::os
