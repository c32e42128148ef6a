#include "engine/base/date_time.hpp"

#include <algorithm>

#include "engine/base/numbers.hpp"
#include "engine/base/strings.hpp"

namespace drover {
namespace {

// A 0 in the layout stands for any digit.
bool has_layout(std::string_view text, std::string_view layout) {
    return std::ranges::equal(text, layout, [](char c, char wanted) {
        return wanted == '0' ? c >= '0' && c <= '9' : c == wanted;
    });
}

std::optional<std::int64_t> offset_minutes_of(std::string_view zone) {
    if (zone == "Z") return 0;
    if (!has_layout(zone, "+00:00") && !has_layout(zone, "-00:00")) return std::nullopt;
    const std::int64_t hours = parse_number<int>(zone.substr(1, 2)).value_or(0);
    const std::int64_t minutes = parse_number<int>(zone.substr(4, 2)).value_or(0);
    if (hours > 23 || minutes > 59) return std::nullopt;
    return (zone[0] == '-' ? -1 : 1) * (hours * 60 + minutes);
}

}  // namespace

std::chrono::year_month_day DateTime::date() const {
    return std::chrono::floor<std::chrono::days>(
        std::chrono::sys_seconds{std::chrono::seconds{seconds}});
}

std::string DateTime::local_text() const {
    const std::chrono::year_month_day day = date();
    const std::int64_t second = second_of_day();
    return zero_padded(int{day.year()}, 4) + '-' + zero_padded(unsigned{day.month()}, 2) + '-' +
           zero_padded(unsigned{day.day()}, 2) + 'T' + zero_padded(second / 3600, 2) + ':' +
           zero_padded(second / 60 % 60, 2) + ':' + zero_padded(second % 60, 2);
}

std::optional<DateTime> parse_date_time(std::string_view text) {
    constexpr std::string_view layout = "0000-00-00T00:00:00";
    if (!has_layout(ascii_upper(text.substr(0, layout.size())), layout)) return std::nullopt;
    const auto field = [&](std::size_t at, std::size_t size) {
        return parse_number<std::uint16_t>(text.substr(at, size)).value_or(0);
    };
    const auto date = std::chrono::year{field(0, 4)} / field(5, 2) / field(8, 2);
    const std::int64_t hour = field(11, 2), minute = field(14, 2), second = field(17, 2);
    if (!date.ok() || hour > 23 || minute > 59 || second > 59) return std::nullopt;

    const std::int64_t days = std::chrono::sys_days{date}.time_since_epoch().count();
    DateTime time{days * 86400 + hour * 3600 + minute * 60 + second};
    std::size_t at = layout.size();
    if (text.substr(at).starts_with('.')) {
        for (std::int64_t unit = 100'000'000; has_layout(text.substr(++at, 1), "0"); unit /= 10)
            time.nanoseconds += (text[at] - '0') * unit;
    }
    const auto offset = offset_minutes_of(ascii_upper(text.substr(at)));
    if (!offset) return std::nullopt;
    time.offset_minutes = *offset;
    return time;
}

}  // namespace drover
