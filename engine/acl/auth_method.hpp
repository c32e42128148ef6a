// What an auth method may say. Its keys and certificates are checked outside the engine.
#pragma once

#include <string>
#include <vector>

#include "engine/acl/policy/limits.hpp"
#include "engine/base/result.hpp"
#include "engine/schema/acl.pb.h"

namespace drover::acl {

// Writes out the defaults, so that operators see what is in force.
void fill_auth_method_defaults(schema::AclAuthMethod& method);

// A method without a Config is valid, as in Nomad, and nobody can log in with it.
[[nodiscard]] Result<void> check_auth_method(const schema::AclAuthMethod& method,
                                             const LifetimeBounds& bounds);

// What Nomad accepts too, and is probably a mistake.
[[nodiscard]] std::vector<std::string> auth_method_warnings(const schema::AclAuthMethod& method);

}  // namespace drover::acl
