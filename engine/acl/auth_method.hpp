// Validates ACL auth methods. Their keys and certificates are validated outside the engine.
#pragma once

#include <string>
#include <vector>

#include "engine/base/result.hpp"
#include "engine/policy/limits.hpp"
#include "engine/schema/acl.pb.h"

namespace drover::acl {

// Stores the default values in the method, so that operators see the effective settings.
void fill_auth_method_defaults(schema::AclAuthMethod& method);

// A method without a Config is valid, as in Nomad, but cannot be used to log in.
[[nodiscard]] Result<void> check_auth_method(const schema::AclAuthMethod& method,
                                             const LifetimeBounds& bounds);

// Warns about settings that are valid, also in Nomad, but are probably mistakes.
[[nodiscard]] std::vector<std::string> auth_method_warnings(const schema::AclAuthMethod& method);

}  // namespace drover::acl
