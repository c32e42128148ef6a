// Validates the names of policies, roles and tokens, and token lifetimes. See nomad-semantics 6.3.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "engine/base/result.hpp"
#include "engine/base/time.hpp"

namespace drover::acl {

// The policy that applies to requests without a token.
constexpr std::string_view anonymous_policy = "anonymous";

[[nodiscard]] Result<void> check_policy_name(std::string_view name);
[[nodiscard]] Result<void> check_role_name(std::string_view name);
// Validates the description of a policy or role.
[[nodiscard]] Result<void> check_description(std::string_view description);
// Token names are for display only and are never looked up, so they may be empty or hold any text.
[[nodiscard]] Result<void> check_token_name(std::string_view name);

// A client token needs at least one policy or role, and may do what they allow. A management token
// has no policies or roles, and may do everything.
enum class TokenType : std::uint8_t { client, management };
[[nodiscard]] Result<TokenType> parse_token_type(std::string_view text);
[[nodiscard]] Result<void> check_token_rights(TokenType type, std::size_t policies,
                                              std::size_t roles);

// `acl.token_min_expiration_ttl` and `acl.token_max_expiration_ttl`.
struct LifetimeBounds {
    Duration shortest = std::chrono::minutes{1};
    Duration longest = std::chrono::hours{24};
};
// `lifetime` is the time from the token's creation to its expiry. Zero means no expiry.
[[nodiscard]] Result<void> check_token_lifetime(Duration lifetime, const LifetimeBounds& bounds);

}  // namespace drover::acl
