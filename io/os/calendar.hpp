// Replaces timegm(), tm_gmtoff and strftime's %z, which Windows lacks.
#pragma once

#include <chrono>
#include <cstdlib>
#include <ctime>
#include <string>

namespace drover::os {

// Reads the parts as UTC.
[[nodiscard]] inline std::time_t seconds_of(const std::tm& parts) {
    namespace chrono = std::chrono;
    const chrono::sys_days day{chrono::year{parts.tm_year + 1900} / (parts.tm_mon + 1) /
                               parts.tm_mday};
    return chrono::seconds{day.time_since_epoch()}.count() + parts.tm_hour * 3600 +
           parts.tm_min * 60 + parts.tm_sec;
}

// Returns "Z", or an offset such as "+01:00". `local` is the local time at `time`.
[[nodiscard]] inline std::string zone_text(const std::tm& local, std::time_t time,
                                           const char* separator) {
    const std::time_t minutes = (seconds_of(local) - time) / 60;
    if (minutes == 0) return "Z";
    const auto two_digits = [](std::time_t number) {
        return std::to_string(100 + std::abs(number) % 100).substr(1);
    };
    return (minutes < 0 ? "-" : "+") + two_digits(minutes / 60) + separator +
           two_digits(minutes % 60);
}

}  // namespace drover::os
