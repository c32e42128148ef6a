#include "io/time_zones/zone_rule.hpp"

#include <chrono>
#include <cstdint>

namespace drover::io {
namespace {

using std::chrono::days;
using std::chrono::sys_days;

constexpr std::int32_t hour = 3600;

// The date and time of a yearly transition, in the local time that applies before it.
struct YearlyMoment {
    enum class Form : char { month = 'M', day_without_leap = 'J', day = '0' };
    Form form{};
    int month{}, week{}, weekday{};  // week 5 means the last week of the month
    int day_of_year{};
    std::int32_t second = 2 * hour;

    [[nodiscard]] std::int64_t in(int year) const;
};

sys_days first_of(int year, int month) {
    return std::chrono::year{year} / std::chrono::month{static_cast<unsigned>(month)} / 1;
}

std::int64_t YearlyMoment::in(int year) const {
    sys_days day = first_of(year, 1);
    if (form == Form::month) {
        const std::chrono::weekday wanted{static_cast<unsigned>(weekday)};
        const sys_days next_month = month == 12 ? first_of(year + 1, 1) : first_of(year, month + 1);
        day = first_of(year, month);
        day += wanted - std::chrono::weekday{day} + days{7 * (week - 1)};
        while (day >= next_month) day -= days{7};
    } else {
        const bool skips = form == Form::day_without_leap && std::chrono::year{year}.is_leap() &&
                           day_of_year >= 60;
        const int after_first = form == Form::day_without_leap ? day_of_year - 1 : day_of_year;
        day += days{after_first + (skips ? 1 : 0)};
    }
    return std::chrono::seconds{day.time_since_epoch()}.count() + second;
}

// Parses a TZ rule from left to right. Each function returns false if the input does not match.
class RuleReader {
public:
    explicit RuleReader(std::string_view rest) : rest_{rest} {}

    [[nodiscard]] bool at_end() const { return rest_.empty(); }

    bool take(char wanted) {
        if (rest_.empty() || rest_.front() != wanted) return false;
        rest_.remove_prefix(1);
        return true;
    }

    // Skips a zone abbreviation, such as CEST or <+0330>.
    bool skip_name() {
        const bool quoted = take('<');
        const std::size_t end = quoted ? rest_.find('>') : rest_.find_first_of("+-,0123456789");
        const std::size_t length = end == std::string_view::npos ? rest_.size() : end;
        if (length < 3 || (quoted && end == std::string_view::npos)) return false;
        rest_.remove_prefix(length + (quoted ? 1 : 0));
        return true;
    }

    bool number(int least, int most, int& value) {
        std::size_t digits = 0;
        value = 0;
        for (; digits < rest_.size() && digits < 4; ++digits) {
            const char digit = rest_[digits];
            if (digit < '0' || digit > '9') break;
            value = value * 10 + (digit - '0');
        }
        rest_.remove_prefix(digits);
        return digits > 0 && least <= value && value <= most;
    }

    // Parses [+-]hours[:minutes[:seconds]].
    bool time(std::int32_t& seconds) {
        const bool negative = take('-');
        if (!negative) (void)take('+');
        int hours = 0;
        int minutes = 0;
        int rest = 0;
        if (!number(0, 167, hours)) return false;
        if (take(':') && !number(0, 59, minutes)) return false;
        if (take(':') && !number(0, 59, rest)) return false;
        seconds = (hours * hour + minutes * 60 + rest) * (negative ? -1 : 1);
        return true;
    }

    bool moment(YearlyMoment& moment) {
        if (!take(',')) return false;
        bool is_sound = false;
        if (take('M')) {
            moment.form = YearlyMoment::Form::month;
            is_sound = number(1, 12, moment.month) && take('.') && number(1, 5, moment.week) &&
                       take('.') && number(0, 6, moment.weekday);
        } else if (take('J')) {
            moment.form = YearlyMoment::Form::day_without_leap;
            is_sound = number(1, 365, moment.day_of_year);
        } else {
            moment.form = YearlyMoment::Form::day;
            is_sound = number(0, 365, moment.day_of_year);
        }
        return is_sound && (!take('/') || time(moment.second));
    }

private:
    std::string_view rest_;
};

std::int64_t beginning_of(int year) {
    return std::chrono::seconds{first_of(year, 1).time_since_epoch()}.count();
}

}  // namespace

std::optional<TimeZone> changes_by_rule(std::string_view rule, int first_year, int last_year) {
    RuleReader reader{rule};
    std::int32_t west = 0;  // POSIX offsets are positive west of Greenwich
    if (!reader.skip_name() || !reader.time(west)) return std::nullopt;
    const std::int32_t usual = -west;
    if (reader.at_end()) return TimeZone{{beginning_of(first_year), usual}};

    std::int32_t summer_west = west - hour;
    YearlyMoment begin;
    YearlyMoment end;
    if (!reader.skip_name()) return std::nullopt;
    // Daylight saving time is one hour ahead unless the rule gives an offset.
    RuleReader with_offset = reader;
    if (with_offset.time(summer_west)) {
        reader = with_offset;
    } else {
        summer_west = west - hour;
    }
    if (!reader.moment(begin) || !reader.moment(end) || !reader.at_end()) return std::nullopt;
    const std::int32_t summer = -summer_west;
    TimeZone changes;
    for (int year = first_year; year <= last_year; ++year) {
        const TimeZoneChange to_summer{begin.in(year)-usual, summer};
        const TimeZoneChange to_usual{end.in(year)-summer, usual};
        const bool summer_first = to_summer.from_s < to_usual.from_s;
        changes.push_back(summer_first ? to_summer : to_usual);
        changes.push_back(summer_first ? to_usual : to_summer);
    }
    return changes;
}

}  // namespace drover::io
