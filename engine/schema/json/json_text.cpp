// UTF-8 (RFC 3629), base64 (RFC 4648) and times (RFC 3339).
#include "engine/schema/json/json_text.hpp"

#include <chrono>

#include "engine/base/date_time.hpp"
#include "engine/base/numbers.hpp"

namespace drover::schema {

namespace {

constexpr std::string_view zero_time = "0001-01-01T00:00:00Z";
constexpr std::int64_t ns_per_second = 1'000'000'000;

}  // namespace

std::string as_utf8(std::string text) {
    if (!is_utf8(text)) text = repaired_utf8(text);
    return text;
}

std::string rfc3339_text(std::int64_t unix_ns) {
    if (unix_ns == 0) return std::string{zero_time};
    std::chrono::sys_time<std::chrono::nanoseconds> at{std::chrono::nanoseconds{unix_ns}};
    // The earliest day starts before the earliest time that nanoseconds can hold.
    auto whole = std::chrono::floor<std::chrono::seconds>(at);
    std::string out = DateTime{whole.time_since_epoch().count()}.local_text();
    if (std::int64_t fraction = unix_ns % ns_per_second; fraction != 0) {
        std::string digits = zero_padded(fraction < 0 ? fraction + ns_per_second : fraction, 9);
        digits.erase(digits.find_last_not_of('0') + 1);
        out += '.' + digits;
    }
    return out + 'Z';
}

std::optional<std::int64_t> from_rfc3339(std::string_view text) {
    if (text == zero_time) return 0;
    const auto time = parse_date_time(text);
    if (!time) return std::nullopt;
    const int year{time->date().year()};
    const std::size_t point = text.find('.');
    const bool has_empty_fraction =
        point != text.npos && (text[point + 1] < '0' || text[point + 1] > '9');
    if (year < 1678 || year > 2261 || has_empty_fraction) return std::nullopt;
    return (time->seconds - time->offset_minutes * 60) * ns_per_second + time->nanoseconds;
}

}  // namespace drover::schema
