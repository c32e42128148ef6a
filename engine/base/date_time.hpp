// Reads and writes the times of RFC 3339, such as 2006-01-02T15:04:05.5+01:00.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace drover {

// A local date and time with its offset from UTC.
struct DateTime {
    std::int64_t seconds = 0;  // since 1970-01-01T00:00:00 local
    std::int64_t nanoseconds = 0;
    std::int64_t offset_minutes = 0;

    [[nodiscard]] std::chrono::year_month_day date() const;
    [[nodiscard]] std::int64_t second_of_day() const { return ((seconds % 86400) + 86400) % 86400; }
    // Returns the date and the time of day, without a fraction or an offset.
    [[nodiscard]] std::string local_text() const;
};

// A fraction may have any number of digits, also none. A leap second is refused.
[[nodiscard]] std::optional<DateTime> parse_date_time(std::string_view text);

}  // namespace drover
