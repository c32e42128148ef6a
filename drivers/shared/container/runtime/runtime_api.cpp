#include "drivers/shared/container/runtime/runtime_api.hpp"

#include <charconv>
#include <ctime>

#include "engine/base/strings.hpp"

namespace drover::drivers {
namespace {

Errc code_of(int status) {
    if (status == 404) return Errc::not_found;
    if (status == 409) return Errc::conflict;
    if (status == 401 || status == 403) return Errc::permission_denied;
    return status < 500 ? Errc::invalid_argument : Errc::internal;
}

// Parses `count` digits at offset `at`. Returns -1 if they are missing or invalid.
int digits(std::string_view text, std::size_t at, std::size_t count) {
    int number = -1;
    if (at + count > text.size()) return -1;
    const char* end = text.data() + at + count;
    const auto parsed = std::from_chars(text.data() + at, end, number);
    return parsed.ec == std::errc{} && parsed.ptr == end ? number : -1;
}

}  // namespace

Result<ConfigValue> parse_reply(const Result<HttpReply>& reply) {
    if (!reply) return tl::unexpected{reply.error()};
    auto parsed = reply->body.empty() ? ConfigValue{} : parse_json(reply->body);
    if (reply->status >= 400) {
        std::string message = parsed ? text_in(*parsed, {"message"}) : std::string{};
        if (message.empty()) message = reply->body;
        if (message.empty()) message = "status " + std::to_string(reply->status);
        return fail(code_of(reply->status), std::string{trimmed_right(message, " \n")});
    }
    if (!parsed) {
        return fail(Errc::overloaded, "the container engine's answer " + parsed.error().message);
    }
    return parsed;
}

Result<ConfigValue> RuntimeApi::get(std::string path, std::optional<Duration> timeout) {
    return parse_reply(
        client_.call({.path = std::move(path), .timeout = timeout.value_or(timeout_)}));
}

Result<ConfigValue> RuntimeApi::post(std::string path, const ConfigValue& body) {
    const bool empty = std::holds_alternative<std::monostate>(body.value);
    return parse_reply(client_.call({.method = "POST",
                                     .path = std::move(path),
                                     .body = empty ? std::string{} : to_json(body),
                                     .timeout = timeout_}));
}

Result<ConfigValue> RuntimeApi::remove(std::string path) {
    return parse_reply(
        client_.call({.method = "DELETE", .path = std::move(path), .timeout = timeout_}));
}

std::optional<WallTime> parse_time(std::string_view text) {
    std::tm parts{};
    parts.tm_year = digits(text, 0, 4) - 1900;
    parts.tm_mon = digits(text, 5, 2) - 1;
    parts.tm_mday = digits(text, 8, 2);
    parts.tm_hour = digits(text, 11, 2);
    parts.tm_min = digits(text, 14, 2);
    parts.tm_sec = digits(text, 17, 2);
    const bool whole = parts.tm_mon >= 0 && parts.tm_mday > 0 && parts.tm_hour >= 0 &&
                       parts.tm_min >= 0 && parts.tm_sec >= 0;
    if (!whole || parts.tm_year < 0 || parts.tm_year > 350) return std::nullopt;
    std::int64_t nanoseconds = 0;
    std::size_t at = 19;
    if (at < text.size() && text[at] == '.') {
        std::int64_t unit = 100'000'000;
        for (++at; at < text.size() && text[at] >= '0' && text[at] <= '9'; ++at, unit /= 10) {
            nanoseconds += unit * (text[at] - '0');
        }
    }
    std::int64_t offset = 0;
    if (at >= text.size()) return std::nullopt;
    if (text[at] != 'Z') {
        const int hours = digits(text, at + 1, 2);
        const int minutes = digits(text, at + 4, 2);
        if (hours < 0 || minutes < 0 || (text[at] != '+' && text[at] != '-')) return std::nullopt;
        offset = (hours * 60 + minutes) * (text[at] == '-' ? -60 : 60);
    }
    const std::int64_t seconds = ::timegm(&parts) - offset;
    return WallTime{seconds * 1'000'000'000 + nanoseconds};
}

}  // namespace drover::drivers
