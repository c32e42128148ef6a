// Dates, by calendar arithmetic alone: no clock and no time-zone rules.
#include <array>
#include <chrono>

#include "engine/base/date_time.hpp"
#include "engine/base/duration.hpp"
#include "engine/base/numbers.hpp"
#include "engine/base/text.hpp"
#include "engine/hcl/function.hpp"

namespace drover::hcl {
namespace {

using std::chrono::year_month_day;

std::string offset_text(const DateTime& moment, bool colon) {
    const std::int64_t minutes = std::abs(moment.offset_minutes);
    return (moment.offset_minutes < 0 ? "-" : "+") + zero_padded(minutes / 60, 2) +
           (colon ? ":" : "") + zero_padded(minutes % 60, 2);
}

std::string rfc3339(const DateTime& moment) {
    return moment.local_text() + (moment.offset_minutes == 0 ? "Z" : offset_text(moment, true));
}

constexpr std::array<std::string_view, 12> months{"January",   "February", "March",    "April",
                                                  "May",       "June",     "July",     "August",
                                                  "September", "October",  "November", "December"};
constexpr std::array<std::string_view, 7> weekdays{"Sunday",   "Monday", "Tuesday", "Wednesday",
                                                   "Thursday", "Friday", "Saturday"};

// One run of equal letters of a formatdate() pattern; none if the language has no such run.
std::optional<std::string> date_field(const DateTime& moment, std::string_view field) {
    const year_month_day date = moment.date();
    const std::int64_t second = moment.second_of_day();
    const std::int64_t hour = second / 3600;
    const std::string_view month = months[static_cast<unsigned>(date.month()) - 1];
    const std::string_view weekday =
        weekdays[std::chrono::weekday{std::chrono::sys_days{date}}.c_encoding()];
    const auto number = [&](std::int64_t value) -> std::optional<std::string> {
        if (field.size() > 2) return std::nullopt;
        return zero_padded(value, field.size());
    };
    if (field == "YYYY") return zero_padded(static_cast<int>(date.year()), 4);
    if (field == "YY") return zero_padded(static_cast<int>(date.year()) % 100, 2);
    if (field == "MMMM") return std::string{month};
    if (field == "MMM") return std::string{month.substr(0, 3)};
    if (field == "EEEE") return std::string{weekday};
    if (field == "EEE") return std::string{weekday.substr(0, 3)};
    if (field == "AA") return hour < 12 ? "AM" : "PM";
    if (field == "aa") return hour < 12 ? "am" : "pm";
    if (field == "ZZZZZ") return offset_text(moment, true);
    if (field == "ZZZZ") return offset_text(moment, false);
    if (field == "ZZZ") return moment.offset_minutes == 0 ? "UTC" : offset_text(moment, false);
    if (field == "Z") return moment.offset_minutes == 0 ? "Z" : offset_text(moment, true);
    switch (field.front()) {
        case 'M':
            return number(static_cast<unsigned>(date.month()));
        case 'D':
            return number(static_cast<unsigned>(date.day()));
        case 'h':
            return number(hour);
        case 'H':
            return number(hour % 12 == 0 ? 12 : hour % 12);
        case 'm':
            return number(second / 60 % 60);
        case 's':
            return number(second % 60);
        default:
            return std::nullopt;
    }
}

bool is_letter(char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); }

// Takes the quoted text that starts at `at`; false if it never ends.
bool take_quoted(std::string_view pattern, std::size_t& at, std::string& result) {
    if (pattern.substr(at).starts_with("''")) {
        result += '\'';
        at += 2;
        return true;
    }
    for (++at; at < pattern.size(); ++at) {
        if (pattern[at] != '\'') {
            result += pattern[at];
        } else if (pattern.substr(at).starts_with("''")) {
            result += pattern[at++];
        } else {
            ++at;
            return true;
        }
    }
    return false;
}

Value formatdate(Arguments& arguments) {
    const std::string pattern = arguments.text(0);
    const std::optional<DateTime> moment = parse_date_time(arguments.text(1));
    if (!moment) return arguments.fail(1, "is no RFC 3339 time such as 2006-01-02T15:04:05Z");
    std::string result;
    for (std::size_t at = 0; at < pattern.size();) {
        if (pattern[at] == '\'') {  // plain text in single quotes; two of them are one
            if (!take_quoted(pattern, at, result))
                return arguments.fail(0, "has a quote that is never closed");
        } else if (!is_letter(pattern[at])) {
            result += pattern[at++];
        } else {
            const std::size_t end =
                std::min(pattern.find_first_not_of(pattern[at], at), pattern.size());
            const std::string field = pattern.substr(at, end - at);
            const std::optional<std::string> text = date_field(*moment, field);
            if (!text)
                return arguments.fail(0, "has an unknown field \"" + clean_text(field, 20) + "\"");
            result += *text;
            at = end;
        }
    }
    return Value::string(std::move(result));
}

Value timeadd(Arguments& arguments) {
    std::optional<DateTime> moment = parse_date_time(arguments.text(0));
    if (!moment) return arguments.fail(0, "is no RFC 3339 time such as 2006-01-02T15:04:05Z");
    const std::optional<Duration> told = parse_duration(arguments.text(1));
    if (!told) return arguments.fail(1, "is no duration such as \"1h30m\"");
    const std::int64_t by = told->count();
    const std::int64_t nanoseconds = moment->nanoseconds + by % 1'000'000'000;
    const std::int64_t carry = nanoseconds < 0 ? -1 : nanoseconds / 1'000'000'000;
    moment->seconds += by / 1'000'000'000 + carry;
    const int year = static_cast<int>(moment->date().year());
    if (year < 0 || year > 9999) return arguments.fail("the result is outside the years 0 to 9999");
    return Value::string(rfc3339(*moment));
}

Value timestamp(Arguments& arguments) {
    const std::optional<WallTime>& now = arguments.inputs().now;
    if (!now) return arguments.fail("is not available here: the host gave no time");
    DateTime moment;
    moment.seconds = now->value() / 1'000'000'000;
    return Value::string(rfc3339(moment));
}

constexpr std::array table{
    Function{"formatdate", 2, 2, formatdate},
    Function{"timeadd", 2, 2, timeadd},
    Function{"timestamp", 0, 0, timestamp},
};

}  // namespace

std::span<const Function> time_functions() { return table; }

}  // namespace drover::hcl
