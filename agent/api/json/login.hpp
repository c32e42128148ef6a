// Auth methods and binding rules in the JSON of Nomad's API, where it differs from the schema's
// codec.
#pragma once

#include "engine/base/result.hpp"
#include "engine/schema/acl.pb.h"
#include "engine/schema/json_value.hpp"

namespace drover::agent {

[[nodiscard]] schema::JsonValue auth_method_json(const schema::AclAuthMethod& method);
[[nodiscard]] schema::JsonValue auth_method_stub_json(const schema::AclAuthMethod& method);
[[nodiscard]] schema::JsonValue binding_rule_json(const schema::AclBindingRule& rule);
[[nodiscard]] schema::JsonValue binding_rule_stub_json(const schema::AclBindingRule& rule);

// Durations may be texts such as "1h", or nanoseconds. An unknown key in Config is refused, since a
// misspelt BoundAudiences would let more people in. So is a key that cannot be read.
[[nodiscard]] Result<schema::AclAuthMethod> auth_method_from_json(schema::JsonValue json);

}  // namespace drover::agent
