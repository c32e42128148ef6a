// Objects of access control as they are shown, by reads and by the answers to writes alike.
#pragma once

#include <string_view>

#include "engine/schema/acl.pb.h"
#include "engine/state/view.hpp"

namespace drover::state {

// It stands in the place of a secret of an auth method. Written back, it keeps the stored one.
inline constexpr std::string_view redacted_text = "redacted";

// Null where there is none.
[[nodiscard]] AclRoles::Pointer role_by_name(const StateView& view, std::string_view name);

// With the present names of its roles, and without those that were deleted.
[[nodiscard]] schema::AclToken shown(const StateView& view, const schema::AclToken& token);
// Without the policies that were deleted.
[[nodiscard]] schema::AclRole shown(const StateView& view, const schema::AclRole& role);
[[nodiscard]] schema::AclAuthMethod redacted(const schema::AclAuthMethod& method);

}  // namespace drover::state
