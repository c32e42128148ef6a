// Template functions for times and durations, and the methods of a time value.
#include <array>
#include <cmath>
#include <utility>

#include "agent/go_template/conversions.hpp"
#include "agent/go_template/fields.hpp"
#include "agent/go_template/functions/groups.hpp"
#include "agent/go_template/times.hpp"
#include "engine/base/duration.hpp"

namespace drover::agent::go_template {
namespace {

using schema::JsonValue;

constexpr std::int64_t second_nanoseconds = 1'000'000'000;

Time time_in(const JsonValue& value) {
    auto time = time_of_value(value);
    if (!time)
        refuse(std::string{"a time is needed, not "} + content_of(value).kind() +
               ": use sprig_toDate to convert a string");
    return std::move(*time);
}

Time time_or_seconds_in(const JsonValue& value) {
    if (auto time = time_of_value(value)) return std::move(*time);
    return time_after({.seconds = 0}, integer_in(value), 0);
}

// Saturates at about 292 years, the limit of Go's time.Duration.
Duration duration_of(std::int64_t seconds, std::int64_t nanoseconds = 0) {
    constexpr std::int64_t most = INT64_MAX / second_nanoseconds - 1;
    if (seconds > most || seconds < -most) return Duration{seconds > 0 ? INT64_MAX : -INT64_MAX};
    return Duration{seconds * second_nanoseconds + nanoseconds};
}

Duration time_between(const Time& late, const Time& early) {
    return duration_of(late.seconds - early.seconds, late.nanoseconds - early.nanoseconds);
}

template <bool must>
JsonValue to_date(Given all) {
    const std::string &layout = string_in(all[0]), &text = string_in(all[1]);
    const auto time = parse_time(text, layout);
    if (must && !time) refuse("\"" + text + "\" does not match the time layout \"" + layout + "\"");
    return value_of_time(time.value_or(Time{}));
}

JsonValue modified_date(Given all) {
    const auto by = parse_duration(string_in(all[0]));
    if (!by)
        refuse("\"" + string_in(all[0]) + "\" is not a duration: use a value such as \"-1.5h\"");
    return value_of_time(time_after(time_in(all[1]), 0, by->count()));
}

JsonValue duration_of_seconds(Given all) {
    std::int64_t seconds = all[0].integer() != nullptr ? *all[0].integer() : 0;
    if (all[0].text() != nullptr) seconds = parse_whole(*all[0].text(), 10).value_or(0);
    return duration_text(duration_of(seconds));
}

// Formats a duration in the largest unit that it exceeds, such as "3d".
std::string rough_duration(Duration duration) {
    constexpr std::int64_t day = 86'400;
    constexpr std::array<std::pair<std::int64_t, const char*>, 6> units{
        {{365 * day, "y"}, {30 * day, "mo"}, {day, "d"}, {3600, "h"}, {60, "m"}, {1, "s"}}};
    const std::int64_t size = std::abs(std::max(duration.count(), -INT64_MAX));
    for (const auto& [seconds, name] : units) {
        const std::int64_t unit = seconds * second_nanoseconds;
        if (size > unit) return std::to_string(size / unit) + name;
    }
    return "0s";
}

template <std::int64_t Calendar::* part>
JsonValue calendar_part(Given all) {
    return calendar_of(time_in(all[0])).*part;
}

// Returns a month or weekday as a number that prints as its name.
JsonValue named_part(Given all, std::int64_t Calendar::* part, const char* layout) {
    const Time time = time_in(all[0]);
    return with_fields(calendar_of(time).*part, {{printed_field, format_time(time, layout)}});
}

template <std::int64_t in_second>
JsonValue unix_time(Given all) {
    const Time time = time_in(all[0]);
    std::int64_t count = 0;
    if (__builtin_mul_overflow(time.seconds, in_second, &count) ||
        __builtin_add_overflow(count, time.nanoseconds / (second_nanoseconds / in_second), &count))
        refuse("the result is too large");
    return count;
}

JsonValue in_utc(Given all) {
    const Time time = time_in(all[0]);
    return value_of_time({.seconds = time.seconds, .nanoseconds = time.nanoseconds});
}

JsonValue add_date(Given all) {
    const Time time = time_in(all[0]);
    const Calendar now = calendar_of(time);
    // Clamp to avoid an overflow. A clamped value is still out of range and is rejected below.
    const auto by = [&](std::size_t i) {
        return std::clamp<std::int64_t>(integer_in(all[i]), -INT32_MAX, INT32_MAX);
    };
    const std::int64_t days =
        days_until(now.year + by(1), now.month + by(2)) - days_until(now.year, now.month) + by(3);
    return value_of_time(time_after(time, days * 86'400, 0));
}

Duration difference(Given all) { return time_between(time_in(all[0]), time_in(all[1])); }

void add_time_methods(Functions& all) {
    const auto method = [&](const char* name, std::size_t arguments, JsonValue (*run)(Given)) {
        all[std::string{time_type} + '.' + name] = {
            .least = 1 + arguments, .most = 1 + arguments, .run = run, .takes = Takes::fields};
    };
    method("Format", 1,
           [](Given a) -> JsonValue { return format_time(time_in(a[0]), string_in(a[1])); });
    method("UTC", 0, in_utc);
    method("Local", 0, in_utc);
    method("Unix", 0, unix_time<1>);
    method("UnixMilli", 0, unix_time<1000>);
    method("UnixMicro", 0, unix_time<1'000'000>);
    method("UnixNano", 0, unix_time<second_nanoseconds>);
    method("Year", 0, calendar_part<&Calendar::year>);
    method("Month", 0, [](Given a) { return named_part(a, &Calendar::month, "January"); });
    method("Weekday", 0, [](Given a) { return named_part(a, &Calendar::weekday, "Monday"); });
    method("Day", 0, calendar_part<&Calendar::day>);
    method("YearDay", 0, calendar_part<&Calendar::day_of_year>);
    method("Hour", 0, calendar_part<&Calendar::hour>);
    method("Minute", 0, calendar_part<&Calendar::minute>);
    method("Second", 0, calendar_part<&Calendar::second>);
    method("Nanosecond", 0, [](Given a) -> JsonValue { return time_in(a[0]).nanoseconds; });
    method("IsZero", 0,
           [](Given a) -> JsonValue { return time_between(time_in(a[0]), {}).count() == 0; });
    method("Add", 1,
           [](Given a) { return value_of_time(time_after(time_in(a[0]), 0, integer_in(a[1]))); });
    method("AddDate", 3, add_date);
    method("Before", 1, [](Given a) -> JsonValue { return difference(a).count() < 0; });
    method("After", 1, [](Given a) -> JsonValue { return difference(a).count() > 0; });
    method("Equal", 1, [](Given a) -> JsonValue { return difference(a).count() == 0; });
    method("Sub", 1, [](Given a) {
        return with_fields(difference(a).count(), {{printed_field, duration_text(difference(a))}});
    });
}

}  // namespace

void add_time_functions(Functions& all) {
    define(
        all,
        {
            {"sprig_toDate", 2, 2, to_date<false>},
            {"sprig_mustToDate", 2, 2, to_date<true>},
            {"sprig_mustDateModify", 2, 2, modified_date, Takes::fields},
            {"sprig_duration", 1, 1, duration_of_seconds},
            {"sprig_unixEpoch", 1, 1,
             [](Given a) -> JsonValue { return std::to_string(time_or_seconds_in(a[0]).seconds); },
             Takes::fields},
            {"sprig_date", 2, 2,
             [](Given a) -> JsonValue {
                 return format_time(time_or_seconds_in(a[1]), text_in(a[0]));
             },
             Takes::fields},
        });
    add_time_methods(all);
}

void add_clock_functions(Functions& all, WallTime now) {
    all["timestamp"] = {
        0, 1, [now](Given a) -> JsonValue {
            const std::string layout = a.empty() ? "2006-01-02T15:04:05Z07:00" : text_in(a[0]);
            const Time time = time_at(now);
            return layout == "unix" ? std::to_string(time.seconds) : format_time(time, layout);
        }};
    all["sprig_now"] = {0, 0, [now](Given) { return value_of_time(time_at(now)); }};
    all["sprig_ago"] = {
        1, 1, [now](Given a) -> JsonValue {
            if (!time_of_value(a[0]) && a[0].integer() == nullptr) return "0s";
            const Duration age = time_between(time_at(now), time_or_seconds_in(a[0]));
            return duration_text(duration_of(std::llround(static_cast<double>(age.count()) / 1e9)));
        }};
    all["sprig_durationRound"] = {
        1, 1, [now](Given a) -> JsonValue {
            if (const auto time = time_of_value(a[0]))
                return rough_duration(time_between(time_at(now), *time));
            const JsonValue& value = content_of(a[0]);
            if (value.integer() != nullptr) return rough_duration(Duration{*value.integer()});
            if (value.text() == nullptr) return "0s";
            return rough_duration(parse_duration(*value.text()).value_or(Duration{}));
        }};
    all.at("sprig_ago").takes = all.at("sprig_durationRound").takes = Takes::fields;
}

}  // namespace drover::agent::go_template
