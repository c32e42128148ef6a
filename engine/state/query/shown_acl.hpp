// Prepares ACL objects for the responses to both reads and writes.
#pragma once

#include <string_view>

#include "engine/schema/acl.pb.h"
#include "engine/state/view.hpp"

namespace drover::state {

// Replaces an auth method's secret in responses. Writing it back keeps the stored secret.
inline constexpr std::string_view redacted_text = "redacted";

// Returns null if no role has this name.
[[nodiscard]] AclRoles::Pointer role_by_name(const StateView& view, std::string_view name);

// Returns the token with its roles' current names, and without deleted roles.
[[nodiscard]] schema::AclToken shown(const StateView& view, const schema::AclToken& token);
// Returns the role without deleted policies.
[[nodiscard]] schema::AclRole shown(const StateView& view, const schema::AclRole& role);
[[nodiscard]] schema::AclAuthMethod redacted(const schema::AclAuthMethod& method);

}  // namespace drover::state
