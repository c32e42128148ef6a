// The end of a task's schedule may be just "MINUTE HOUR", which is the only form that Nomad takes.
#pragma once

#include <string>
#include <string_view>

namespace drover::cron {

[[nodiscard]] inline bool is_time_of_day(std::string_view text) {
    constexpr std::string_view blanks = " \t";
    int fields = 0;
    for (std::size_t at = text.find_first_not_of(blanks); at != std::string_view::npos;
         at = text.find_first_not_of(blanks, text.find_first_of(blanks, at)))
        ++fields;
    return fields == 2;
}

// Returns the end as a whole cron expression.
[[nodiscard]] inline std::string end_expression(const std::string& end) {
    return is_time_of_day(end) ? end + " * * *" : end;
}

}  // namespace drover::cron
