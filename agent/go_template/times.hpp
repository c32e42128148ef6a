// Time values for templates, and formatting and parsing with Go's time layouts.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "engine/base/time.hpp"
#include "engine/schema/json_value.hpp"

namespace drover::agent::go_template {

constexpr const char* time_type = "time.Time";

// A time within 20,000 years of 1970. It has a fixed UTC offset and uses no time zone database.
struct Time {
    std::int64_t seconds = -62'135'596'800;  // Unix time; the default is Go's zero time, year 1
    std::int64_t nanoseconds = 0;            // from 0 to 999,999,999
    std::int64_t offset = 0;                 // seconds east of UTC
    std::string zone = "UTC";                // may be empty
};

// The local date and time of day of a Time.
struct Calendar {
    std::int64_t year, month, day, hour, minute, second, weekday, day_of_year;
};

[[nodiscard]] Time time_at(WallTime at);
// Adds a duration to a time. Throws if the result is out of range.
[[nodiscard]] Time time_after(Time time, std::int64_t seconds, std::int64_t nanoseconds);
[[nodiscard]] Calendar calendar_of(const Time& time);
// Returns the days from 1970 to the first day of the month. The month may be out of range: 13 is
// January of the next year.
[[nodiscard]] std::int64_t days_until(std::int64_t year, std::int64_t month);

// As in Go, a layout shows the reference time, Mon Jan 2 15:04:05 MST 2006, in the desired format.
[[nodiscard]] std::string format_time(const Time& time, std::string_view layout);
[[nodiscard]] std::optional<Time> parse_time(std::string_view text, std::string_view layout);

// Returns a template value that prints like a Go time and has the methods in time_functions.cpp.
[[nodiscard]] schema::JsonValue value_of_time(const Time& time);
[[nodiscard]] std::optional<Time> time_of_value(const schema::JsonValue& value);

}  // namespace drover::agent::go_template
