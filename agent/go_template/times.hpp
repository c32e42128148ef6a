// Points in time as values of templates, and Go's layouts for their text.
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

// Within 20,000 years of 1970. There is no database of zones: a time keeps its offset.
struct Time {
    std::int64_t seconds = -62'135'596'800;  // Unix time; by default Go's zero, the year 1
    std::int64_t nanoseconds = 0;            // below one second, and never negative
    std::int64_t offset = 0;                 // seconds east of UTC
    std::string zone = "UTC";                // may be empty
};

// What the clock and the calendar of a time's zone show.
struct Calendar {
    std::int64_t year, month, day, hour, minute, second, weekday, day_of_year;
};

[[nodiscard]] Time time_at(WallTime at);
// Refuses a result that is out of range.
[[nodiscard]] Time time_after(Time time, std::int64_t seconds, std::int64_t nanoseconds);
[[nodiscard]] Calendar calendar_of(const Time& time);
// Since 1970. The month may be any number, as 13 for the next January.
[[nodiscard]] std::int64_t days_until(std::int64_t year, std::int64_t month);

// A layout is the reference time, Mon Jan 2 15:04:05 MST 2006, in the form that is meant.
[[nodiscard]] std::string format_time(const Time& time, std::string_view layout);
[[nodiscard]] std::optional<Time> parse_time(std::string_view text, std::string_view layout);

// It is printed as Go prints a time, and has the methods of time_functions.cpp.
[[nodiscard]] schema::JsonValue value_of_time(const Time& time);
[[nodiscard]] std::optional<Time> time_of_value(const schema::JsonValue& value);

}  // namespace drover::agent::go_template
