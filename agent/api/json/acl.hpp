// The JSON of ACL policies, roles and tokens, for the cases in which Nomad's API differs from the
// schema's codec.
#pragma once

#include <string>
#include <vector>

#include "engine/base/result.hpp"
#include "engine/schema/acl.pb.h"
#include "engine/schema/json_value.hpp"

namespace drover::agent {

// Returns the value of "Hash", which changes whenever one of the parts does. It differs from
// Nomad's digest, but clients only compare it for equality.
[[nodiscard]] std::string acl_hash(const std::vector<std::string>& parts);

// The result includes the token's secret.
[[nodiscard]] schema::JsonValue token_json(const schema::AclToken& token);
[[nodiscard]] schema::JsonValue token_stub_json(const schema::AclToken& token);
[[nodiscard]] schema::JsonValue policy_json(const schema::AclPolicy& policy);
[[nodiscard]] schema::JsonValue policy_stub_json(const schema::AclPolicy& policy);
[[nodiscard]] schema::JsonValue role_json(const schema::AclRole& role);

// Returns the value of "RulesJSON", with shorthands such as `policy = "read"` expanded to
// capabilities. Returns null if the rules cannot be parsed.
[[nodiscard]] schema::JsonValue policy_rules_json(const std::string& rules);

// ExpirationTTL may be a string such as "1h", or a number of nanoseconds.
[[nodiscard]] Result<schema::AclToken> token_from_json(schema::JsonValue json);

}  // namespace drover::agent
