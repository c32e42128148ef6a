#include "drivers/shared/container/runtime/runtime_api.hpp"

#include "engine/base/strings.hpp"
#include "engine/schema/json/json_text.hpp"

namespace drover::drivers {
namespace {

Errc code_of(int status) {
    if (status == 404) return Errc::not_found;
    if (status == 409) return Errc::conflict;
    if (status == 401 || status == 403) return Errc::permission_denied;
    return status < 500 ? Errc::invalid_argument : Errc::internal;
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
    // Go's zero time means "never". It is in the year 1, or in 1754 after an overflow of UnixNano.
    if (text.starts_with("0001-")) return std::nullopt;
    const auto nanoseconds = schema::from_rfc3339(text);
    return nanoseconds && *nanoseconds >= 0 ? std::optional{WallTime{*nanoseconds}} : std::nullopt;
}

}  // namespace drover::drivers
