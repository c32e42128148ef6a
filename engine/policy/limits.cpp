#include "engine/policy/limits.hpp"

#include <algorithm>
#include <string>

#include "engine/base/duration.hpp"
#include "engine/base/quoted.hpp"

namespace drover::acl {
namespace {

constexpr std::size_t name_size_max = 128;
constexpr std::size_t text_size_max = 256;

tl::unexpected<Error> refuse(std::string message) {
    return fail(Errc::invalid_argument, std::move(message));
}

Result<void> check_name(std::string_view name, std::string_view what) {
    const bool valid =
        !name.empty() && name.size() <= name_size_max && std::ranges::all_of(name, [](char c) {
            return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
                   c == '-';
        });
    if (valid) return {};
    return refuse("invalid " + std::string{what} + " name " + quoted(name) +
                  ": write 1 to 128 letters, digits and -");
}

Result<void> check_size(std::string_view text, std::string_view what) {
    if (text.size() <= text_size_max) return {};
    return refuse(std::string{what} + " " + quoted(text) + " has " + std::to_string(text.size()) +
                  " bytes; 256 are allowed");
}

}  // namespace

Result<void> check_policy_name(std::string_view name) { return check_name(name, "policy"); }
Result<void> check_role_name(std::string_view name) { return check_name(name, "role"); }
Result<void> check_description(std::string_view description) {
    return check_size(description, "description");
}
Result<void> check_token_name(std::string_view name) { return check_size(name, "token name"); }

Result<TokenType> parse_token_type(std::string_view text) {
    if (text == "client") return TokenType::client;
    if (text == "management") return TokenType::management;
    return refuse("invalid token type " + quoted(text) + ": write client or management");
}

Result<void> check_token_rights(TokenType type, std::size_t policies, std::size_t roles) {
    const bool some = policies + roles != 0;
    if (type == TokenType::client && !some) {
        return refuse("client token missing policies or roles: name at least one");
    }
    if (type == TokenType::management && some) {
        return refuse(
            "management token cannot be associated with policies or roles, because it may do "
            "everything: leave them out, or make it a client token");
    }
    return {};
}

Result<void> check_token_lifetime(Duration lifetime, const LifetimeBounds& bounds) {
    if (lifetime == Duration::zero()) return {};
    if (lifetime >= bounds.shortest && lifetime <= bounds.longest) return {};
    const std::string bound = lifetime < bounds.shortest
                                  ? "less than " + duration_text(bounds.shortest)
                                  : "more than " + duration_text(bounds.longest);
    return refuse("expiration time cannot be " + bound + " in the future (was " +
                  duration_text(lifetime) + "): give it between " + duration_text(bounds.shortest) +
                  " and " + duration_text(bounds.longest) +
                  ", or let it last for ever; acl.token_min_expiration_ttl and "
                  "acl.token_max_expiration_ttl set these bounds");
}

}  // namespace drover::acl
