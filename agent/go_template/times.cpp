// Implements times.hpp.
#include "agent/go_template/times.hpp"

#include <strings.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <span>

#include "agent/go_template/budget.hpp"
#include "agent/go_template/fields.hpp"
#include "agent/go_template/unicode.hpp"

namespace drover::agent::go_template {
namespace {

using schema::JsonValue;

constexpr std::int64_t one_second = 1'000'000'000, day_seconds = 86'400, years_max = 20'000;
constexpr const char* parts_field = "#time";

constexpr std::array<std::string_view, 12> month_names{
    "January", "February", "March",     "April",   "May",      "June",
    "July",    "August",   "September", "October", "November", "December"};
constexpr std::array<std::string_view, 7> weekday_names{
    "Sunday", "Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday"};

// Describes a numeric element of a time layout, such as "2006" for the year.
struct NumberElement {
    std::string_view text;
    std::int64_t Calendar::* field;
    std::size_t digits;  // the maximum number of digits
    char padding;        // 0 means no padding
    std::int64_t least, most;
};
constexpr std::array<NumberElement, 16> number_elements{{
    {"2006", &Calendar::year, 4, '0', 0, 9999},
    {"002", &Calendar::day_of_year, 3, '0', 1, 366},
    {"__2", &Calendar::day_of_year, 3, ' ', 1, 366},
    {"01", &Calendar::month, 2, '0', 1, 12},
    {"02", &Calendar::day, 2, '0', 1, 31},
    {"03", &Calendar::hour, 2, '0', 0, 12},
    {"04", &Calendar::minute, 2, '0', 0, 59},
    {"05", &Calendar::second, 2, '0', 0, 59},
    {"06", &Calendar::year, 2, '0', 0, 99},
    {"15", &Calendar::hour, 2, '0', 0, 23},
    {"_2", &Calendar::day, 2, ' ', 1, 31},
    {"1", &Calendar::month, 2, 0, 1, 12},
    {"2", &Calendar::day, 2, 0, 1, 31},
    {"3", &Calendar::hour, 2, 0, 0, 12},
    {"4", &Calendar::minute, 2, 0, 0, 59},
    {"5", &Calendar::second, 2, 0, 0, 59},
}};
constexpr std::array<std::string_view, 17> other_elements{
    "January", "Monday", "Jan", "Mon",     "MST",       "PM",    "pm",     "-070000", "-07:00:00",
    "-0700",   "-07:00", "-07", "Z070000", "Z07:00:00", "Z0700", "Z07:00", "Z07"};

bool has_digit_at(std::string_view text, std::size_t at) {
    return at < text.size() && is_digit(static_cast<unsigned char>(text[at]));
}

bool is_fraction(std::string_view text) {
    return has_digit_at(text, 1) && (text[0] == '.' || text[0] == ',');
}

// Returns the layout element at the start of `layout`, or the first byte if there is no element.
std::string_view first_element(std::string_view layout) {
    spend_steps(2);
    if (is_fraction(layout) && (layout[1] == '0' || layout[1] == '9')) {
        const std::size_t end = std::min(layout.find_first_not_of(layout[1], 1), layout.size());
        if (!has_digit_at(layout, end)) return layout.substr(0, end);
    }
    const bool is_in_word = layout.size() > 3 && layout[3] >= 'a' && layout[3] <= 'z';
    for (const std::string_view one : other_elements) {
        if (layout.starts_with(one) && !(is_in_word && (one == "Jan" || one == "Mon"))) return one;
    }
    for (const NumberElement& one : number_elements) {
        if (layout.starts_with(one.text) && !layout.starts_with("_2006")) return one.text;
    }
    return layout.substr(0, 1);
}

const NumberElement* number_element(std::string_view element) {
    const auto* const found = std::ranges::find(number_elements, element, &NumberElement::text);
    return found == number_elements.end() ? nullptr : found;
}

std::string padded_number(std::int64_t number, std::size_t digits, char padding = '0') {
    std::string text = std::to_string(std::abs(number));
    if (padding != 0 && text.size() < digits) text.insert(0, digits - text.size(), padding);
    return number < 0 ? '-' + text : text;
}

std::string offset_text(std::int64_t offset, std::string_view element) {
    if (offset == 0 && element[0] == 'Z') return "Z";
    const std::int64_t size = std::abs(offset);
    const std::string colon = element.find(':') == element.npos ? "" : ":";
    const std::string whole = (offset < 0 ? "-" : "+") + padded_number(size / 3600, 2) + colon +
                              padded_number(size / 60 % 60, 2) + colon +
                              padded_number(size % 60, 2);
    return whole.substr(0, element.size());
}

std::string element_text(std::string_view element, const Time& time, const Calendar& calendar) {
    if (const NumberElement* const number = number_element(element)) {
        std::int64_t value = calendar.*number->field;
        if (element == "06") value = std::abs(value) % 100;
        if (element == "03" || element == "3") value = (value + 11) % 12 + 1;
        return padded_number(value, number->digits, number->padding);
    }
    if (element.size() == 1) return std::string{element};
    if (is_fraction(element)) {
        std::string text = element[0] + padded_number(time.nanoseconds, 9);
        text.resize(std::min(text.size(), element.size()));
        if (element[1] == '9') text.erase(text.find_last_not_of(".,0") + 1);
        return text;
    }
    const std::size_t size = element.size() == 3 ? 3 : std::string_view::npos;
    if (element.starts_with("Jan"))
        return std::string{
            month_names.at(static_cast<std::size_t>(calendar.month - 1)).substr(0, size)};
    if (element.starts_with("Mon"))
        return std::string{
            weekday_names.at(static_cast<std::size_t>(calendar.weekday)).substr(0, size)};
    if (element == "PM") return calendar.hour < 12 ? "AM" : "PM";
    if (element == "pm") return calendar.hour < 12 ? "am" : "pm";
    if (element == "MST") return time.zone.empty() ? offset_text(time.offset, "-0700") : time.zone;
    return offset_text(time.offset, element);
}

class TimeReader {
public:
    explicit TimeReader(std::string_view text) : rest_{text} {}

    std::optional<Time> read(std::string_view layout) {
        while (!layout.empty()) {
            const std::string_view element = first_element(layout);
            layout.remove_prefix(element.size());
            if (!take_element(element)) return std::nullopt;
            // As in Go, the input may have fractional seconds even if the layout does not.
            const bool is_named = !layout.empty() && is_fraction(first_element(layout));
            if ((element == "05" || element == "5") && !is_named) (void)take_fraction();
        }
        if (is_afternoon_) read_.hour = read_.hour % 12 + (*is_afternoon_ ? 12 : 0);
        const bool by_year = read_.day_of_year != 0;
        const std::int64_t days = by_year ? days_until(read_.year, 1) + read_.day_of_year - 1
                                          : days_until(read_.year, read_.month) + read_.day - 1;
        if (!rest_.empty() || days >= days_until(read_.year, by_year ? 13 : read_.month + 1))
            return std::nullopt;
        time_.seconds = days * day_seconds + read_.hour * 3600 + read_.minute * 60 + read_.second -
                        time_.offset;
        return time_;
    }

private:
    bool take(std::string_view text) {
        if (!rest_.starts_with(text)) return false;
        rest_.remove_prefix(text.size());
        return true;
    }

    // Consumes up to `most` digits and returns their value, or -1 if there are fewer than `least`.
    std::int64_t take_number(std::size_t least, std::size_t most) {
        std::int64_t value = 0;
        std::size_t size = 0;
        for (; size < most && has_digit_at(rest_, size); ++size)
            value = value * 10 + (rest_[size] - '0');
        rest_.remove_prefix(size);
        return size < least ? -1 : value;
    }

    // Consumes fractional seconds and returns the number of bytes consumed.
    std::size_t take_fraction() {
        if (!is_fraction(rest_)) return 0;
        std::size_t size = 1;
        time_.nanoseconds = 0;
        for (std::int64_t unit = one_second / 10; has_digit_at(rest_, size); ++size, unit /= 10)
            time_.nanoseconds += unit * (rest_[size] - '0');
        rest_.remove_prefix(size);
        return size;
    }

    // Consumes one of the names and returns its position, counted from 1, or 0 if no name matches.
    std::int64_t take_name(std::span<const std::string_view> names, bool is_short) {
        for (std::size_t i = 0; i < names.size(); ++i) {
            const std::size_t size = is_short ? 3 : names[i].size();
            if (rest_.size() < size || ::strncasecmp(rest_.data(), names[i].data(), size) != 0)
                continue;
            rest_.remove_prefix(size);
            return static_cast<std::int64_t>(i) + 1;
        }
        return 0;
    }

    bool take_offset(std::string_view element) {
        if (element[0] == 'Z' && take("Z")) return true;
        const bool is_west = take("-");
        if (!is_west && !take("+")) return false;
        element.remove_prefix(1);
        time_.offset = 0;
        for (std::int64_t unit = 3600; !element.empty(); unit /= 60, element.remove_prefix(2)) {
            if (element[0] == ':' && !take(":")) return false;
            if (element[0] == ':') element.remove_prefix(1);
            const std::int64_t count = take_number(2, 2);
            if (count < 0 || count > (unit == 3600 ? 24 : 60)) return false;
            time_.offset += (is_west ? -count : count) * unit;
        }
        if (time_.offset != 0 && time_.zone == "UTC") time_.zone.clear();
        return true;
    }

    bool take_zone() {
        if (rest_.starts_with('+') || rest_.starts_with('-'))
            return take_offset(has_digit_at(rest_, 3) ? "-0700" : "-07");
        std::size_t size = 0;
        while (size < rest_.size() && rest_[size] >= 'A' && rest_[size] <= 'Z') ++size;
        time_.zone = rest_.substr(0, size);
        rest_.remove_prefix(size);
        return size >= 3 && size <= 5;
    }

    bool take_spaces() {
        const std::size_t size = std::min(rest_.find_first_not_of(' '), rest_.size());
        rest_.remove_prefix(size);
        return size > 0;
    }

    bool take_element(std::string_view element) {
        const bool follows_space = std::exchange(is_behind_space_, element == " ");
        if (const NumberElement* const number = number_element(element)) {
            if (number->padding == ' ') (void)take_spaces();
            const bool is_fixed = number->padding == '0' && element != "15";
            const std::int64_t value = take_number(is_fixed ? number->digits : 1, number->digits);
            read_.*number->field = element == "06" ? value + (value >= 69 ? 1900 : 2000) : value;
            return value >= number->least && value <= number->most;
        }
        if (element == " ") return take_spaces() || follows_space || rest_.empty();
        if (element.size() == 1) return take(element);
        if (is_fraction(element)) return take_fraction() == element.size() || element[1] == '9';
        if (element.starts_with("Mon")) return take_name(weekday_names, element == "Mon") != 0;
        if (element.starts_with("Jan")) {
            read_.month = take_name(month_names, element == "Jan");
            return read_.month != 0;
        }
        if (element == "PM" || element == "pm") {
            is_afternoon_ = take(element);
            return *is_afternoon_ || take(element == "PM" ? "AM" : "am");
        }
        return element == "MST" ? take_zone() : take_offset(element);
    }

    std::string_view rest_;
    Calendar read_{0, 1, 1, 0, 0, 0, 0, 0};
    Time time_;
    std::optional<bool> is_afternoon_;
    bool is_behind_space_ = false;
};

[[noreturn]] void refuse_far_time() { refuse("the time is more than 20,000 years from 1970"); }

}  // namespace

Time time_at(WallTime at) { return time_after({.seconds = 0}, 0, at.value()); }

Time time_after(Time time, std::int64_t seconds, std::int64_t nanoseconds) {
    constexpr std::int64_t seconds_max = years_max * 365 * day_seconds;
    if (seconds < -2 * seconds_max || seconds > 2 * seconds_max) refuse_far_time();
    const std::int64_t fraction = time.nanoseconds + nanoseconds % one_second + one_second;
    time.seconds += seconds + nanoseconds / one_second + fraction / one_second - 1;
    time.nanoseconds = fraction % one_second;
    if (std::abs(time.seconds) > seconds_max) refuse_far_time();
    return time;
}

Calendar calendar_of(const Time& time) {
    const std::chrono::sys_seconds at{std::chrono::seconds{time.seconds + time.offset}};
    const auto day = std::chrono::floor<std::chrono::days>(at);
    const std::chrono::year_month_day date{day};
    const std::int64_t seconds = (at - day).count(), year = int{date.year()};
    return {year,
            unsigned{date.month()},
            unsigned{date.day()},
            seconds / 3600,
            seconds / 60 % 60,
            seconds % 60,
            std::chrono::weekday{day}.c_encoding(),
            day.time_since_epoch().count() - days_until(year, 1) + 1};
}

std::int64_t days_until(std::int64_t year, std::int64_t month) {
    const std::int64_t in_year = ((month - 1) % 12 + 12) % 12;
    year += (month - 1 - in_year) / 12;
    if (std::abs(year) > 1970 + years_max) refuse_far_time();
    const std::chrono::year_month_day first{std::chrono::year{static_cast<int>(year)},
                                            std::chrono::month{static_cast<unsigned>(in_year + 1)},
                                            std::chrono::day{1}};
    return std::chrono::sys_days{first}.time_since_epoch().count();
}

std::string format_time(const Time& time, std::string_view layout) {
    const Calendar calendar = calendar_of(time);
    std::string out;
    while (!layout.empty()) {
        const std::string_view element = first_element(layout);
        layout.remove_prefix(element.size());
        out += element_text(element, time, calendar);
    }
    return out;
}

std::optional<Time> parse_time(std::string_view text, std::string_view layout) {
    return TimeReader{text}.read(layout);
}

JsonValue value_of_time(const Time& time) {
    return with_fields(
        format_time(time, "2006-01-02T15:04:05.999999999Z07:00"),
        {{type_field, time_type},
         {printed_field, format_time(time, "2006-01-02 15:04:05.999999999 -0700 MST")},
         {parts_field, JsonValue::Array{time.seconds, time.nanoseconds, time.offset, time.zone}}});
}

// The field is validated, because a template can forge it by using arbitrary bytes as map keys.
std::optional<Time> time_of_value(const JsonValue& value) {
    const JsonValue* const field = field_of(value, parts_field);
    const auto* const parts = field == nullptr ? nullptr : field->array();
    if (parts == nullptr || parts->size() != 4) return std::nullopt;
    const auto *seconds = (*parts)[0].integer(), *nanoseconds = (*parts)[1].integer();
    const auto* const offset = (*parts)[2].integer();
    const auto* const zone = (*parts)[3].text();
    if (seconds == nullptr || nanoseconds == nullptr || offset == nullptr || zone == nullptr)
        return std::nullopt;
    return time_after({0, 0, *offset % (2 * day_seconds), zone->substr(0, 5)}, *seconds,
                      *nanoseconds);
}

}  // namespace drover::agent::go_template
