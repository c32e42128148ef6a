#include "sim/model/cron.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <charconv>
#include <map>
#include <sstream>
#include <string_view>

namespace drover::sim::model {
namespace {

namespace chrono = std::chrono;

struct CronField {
    int lowest{}, highest{};
    std::string_view names{};  // three letters for each value, from the lowest on
};
constexpr CronField cron_sixty{0, 59}, cron_hours{0, 23}, cron_days{1, 31}, cron_years{1970, 2099};
constexpr CronField cron_months{1, 12, "jan feb mar apr may jun jul aug sep oct nov dec"};
constexpr CronField cron_weekdays{0, 6, "sun mon tue wed thu fri sat"};

// Reads the name or the number with which the text begins.
int cron_value(const CronField& field, std::string_view text) {
    int value = 0;
    if (std::from_chars(text.data(), text.data() + text.size(), value).ec == std::errc{})
        return value;
    return field.lowest + static_cast<int>(field.names.find(text.substr(0, 3)) / 4);
}

bool is_cron_wildcard(std::string_view item) { return item == "*" || item == "?"; }

// The item is `*`, `a` or `a-b`, with or without `/step`. A range may pass the end of its field.
bool cron_item_has(const CronField& field, std::string_view item, int value) {
    const std::size_t slash = item.find('/'), dash = item.find('-');
    const bool is_all = is_cron_wildcard(item.substr(0, slash));
    const int step = slash == item.npos ? 1 : cron_value(field, item.substr(slash + 1));
    const int first = is_all ? field.lowest : cron_value(field, item);
    const int size = field.highest - field.lowest + 1;
    int last = dash != item.npos              ? cron_value(field, item.substr(dash + 1))
               : is_all || slash != item.npos ? field.highest
                                              : first;
    if (last < first) last += size;
    // A value also counts one round later, so that 7 is Sunday.
    return std::ranges::any_of(std::array{value, value + size}, [&](int one) {
        return first <= one && one <= last && (one - first) % step == 0;
    });
}

bool cron_field_has(const CronField& field, const std::vector<std::string>& items, auto value) {
    return std::ranges::any_of(items, [&](const std::string& item) {
        return cron_item_has(field, item, static_cast<int>(value));
    });
}

struct CronDay {
    int number{}, weekday{}, month_length{};

    // This is the day from Monday to Friday of its month that is nearest to `wanted`.
    [[nodiscard]] bool is_workday_near(int wanted) const {
        for (const int offset : {0, -1, 1, -2, 2}) {
            const int day = wanted + offset, its_weekday = (weekday + day - number + 35) % 7;
            if (day >= 1 && day <= month_length && its_weekday != 0 && its_weekday != 6)
                return wanted <= month_length && day == number;
        }
        return false;
    }
    [[nodiscard]] bool is_day_of_month(const std::string& item) const {
        if (item == "l") return number == month_length;
        if (item == "lw" || item == "wl") return is_workday_near(month_length);
        return item.ends_with('w') ? is_workday_near(cron_value(cron_days, item))
                                   : cron_item_has(cron_days, item, number);
    }
    [[nodiscard]] bool is_day_of_week(const std::string& item) const {
        const std::size_t mark = item.find('#');
        if (mark == item.npos && !item.ends_with('l'))
            return cron_item_has(cron_weekdays, item, weekday);
        return cron_value(cron_weekdays, item) % 7 == weekday &&
               (mark == item.npos ? number + 7 > month_length
                                  : (number + 6) / 7 == item.back() - '0');
    }
};

}  // namespace

Cron::Cron(std::string text) {
    static const std::map<std::string, std::string> shortcuts{
        {"@hourly", "0 * * * *"},  {"@daily", "0 0 * * *"},   {"@midnight", "0 0 * * *"},
        {"@weekly", "0 0 * * 0"},  {"@monthly", "0 0 1 * *"}, {"@yearly", "0 0 1 1 *"},
        {"@annually", "0 0 1 1 *"}};
    for (char& letter : text)
        letter = static_cast<char>(std::tolower(static_cast<unsigned char>(letter)));
    std::istringstream words{shortcuts.contains(text) ? shortcuts.at(text) : text};
    std::vector<Items> fields;
    for (std::string word; words >> word;) {
        Items& items = fields.emplace_back(1);
        for (const char letter : word) {
            if (letter == ',') items.emplace_back();
            if (letter != ',') items.back() += letter;
        }
    }
    if (fields.size() < 7) fields.insert(fields.begin(), Items{"0"});
    fields.resize(7, Items{"*"});
    for (auto field = fields.begin();
         Items* const own : {&seconds_, &minutes_, &hours_, &days_, &months_, &weekdays_, &years_})
        *own = std::move(*field++);
}

// If both fields of days are restricted, a day of either one will do.
bool Cron::has_day(chrono::sys_days day) const {
    const chrono::year_month_day date{day};
    const auto number = [](chrono::day one) { return static_cast<int>(unsigned{one}); };
    const CronDay own{number(date.day()), static_cast<int>(chrono::weekday{day}.c_encoding()),
                      number((date.year() / date.month() / chrono::last).day())};
    const bool by_month =
        std::ranges::any_of(days_, [&](const auto& item) { return own.is_day_of_month(item); });
    const bool by_week =
        std::ranges::any_of(weekdays_, [&](const auto& item) { return own.is_day_of_week(item); });
    const bool has_wildcard = std::ranges::any_of(days_, is_cron_wildcard) ||
                              std::ranges::any_of(weekdays_, is_cron_wildcard);
    return has_wildcard ? by_month && by_week : by_month || by_week;
}

std::optional<WallTime> Cron::search(chrono::sys_seconds from, bool goes_back) const {
    for (chrono::sys_seconds time = from;;) {
        const auto day = chrono::floor<chrono::days>(time);
        const chrono::year_month_day date{day};
        const chrono::hh_mm_ss clock{time - day};
        const int year{date.year()};
        if (year < cron_years.lowest || year > cron_years.highest) return std::nullopt;
        const auto skip = [&](chrono::sys_seconds begin, chrono::seconds length) {
            time = goes_back ? begin - chrono::seconds{1} : begin + length;
        };
        if (!cron_field_has(cron_years, years_, year) ||
            !cron_field_has(cron_months, months_, unsigned{date.month()})) {
            const chrono::sys_days first{date.year() / date.month() / 1};
            const chrono::sys_days last{date.year() / date.month() / chrono::last};
            skip(first, last - first + chrono::days{1});
        } else if (!has_day(day)) {
            skip(day, chrono::days{1});
        } else if (!cron_field_has(cron_hours, hours_, clock.hours().count())) {
            skip(chrono::floor<chrono::hours>(time), chrono::hours{1});
        } else if (!cron_field_has(cron_sixty, minutes_, clock.minutes().count())) {
            skip(chrono::floor<chrono::minutes>(time), chrono::minutes{1});
        } else if (!cron_field_has(cron_sixty, seconds_, clock.seconds().count())) {
            skip(time, chrono::seconds{1});
        } else {
            return WallTime{} + Duration{time.time_since_epoch()};
        }
    }
}

std::optional<WallTime> Cron::first_after(WallTime time) const {
    const auto second = chrono::floor<chrono::seconds>(time - WallTime{});
    return search(chrono::sys_seconds{second + chrono::seconds{1}}, false);
}

std::optional<WallTime> Cron::last_until(WallTime time) const {
    return search(chrono::sys_seconds{chrono::floor<chrono::seconds>(time - WallTime{})}, true);
}

bool launches_by_time(const schema::Job& job) {
    return job.periodic().enabled() && !job.stop() &&
           (!job.has_parameterized_job() || job.dispatched());
}

bool is_in_utc(const schema::PeriodicConfig& periodic) {
    return periodic.time_zone().empty() || periodic.time_zone() == "UTC";
}

std::optional<WallTime> launch_after(const schema::PeriodicConfig& periodic, WallTime time) {
    if (!is_in_utc(periodic)) return std::nullopt;
    std::vector<std::string> texts{periodic.specs().begin(), periodic.specs().end()};
    if (!periodic.spec().empty()) texts.push_back(periodic.spec());
    std::optional<WallTime> first;
    for (const std::string& text : texts) {
        const auto next = Cron{text}.first_after(time);
        if (next && (!first || *next < *first)) first = next;
    }
    return first;
}

}  // namespace drover::sim::model
