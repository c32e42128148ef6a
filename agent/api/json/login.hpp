// The JSON of auth methods and binding rules, for the cases in which Nomad's API differs from the
// schema's codec.
#pragma once

#include "engine/base/result.hpp"
#include "engine/schema/acl.pb.h"
#include "engine/schema/json_value.hpp"

namespace drover::agent {

[[nodiscard]] schema::JsonValue auth_method_json(const schema::AclAuthMethod& method);
[[nodiscard]] schema::JsonValue auth_method_stub_json(const schema::AclAuthMethod& method);
[[nodiscard]] schema::JsonValue binding_rule_json(const schema::AclBindingRule& rule);
[[nodiscard]] schema::JsonValue binding_rule_stub_json(const schema::AclBindingRule& rule);

// Durations may be strings such as "1h", or nanoseconds. An unknown key in Config is rejected,
// because a misspelt BoundAudiences would let more users log in. A PEM key that cannot be parsed is
// rejected too.
[[nodiscard]] Result<schema::AclAuthMethod> auth_method_from_json(schema::JsonValue json);

}  // namespace drover::agent
