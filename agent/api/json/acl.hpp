// Policies, roles and tokens in the JSON of Nomad's API, where it differs from the schema's codec.
#pragma once

#include <string>
#include <vector>

#include "engine/base/result.hpp"
#include "engine/schema/acl.pb.h"
#include "engine/schema/json_value.hpp"

namespace drover::agent {

// The value of "Hash": it changes when one of the parts does. It is not the digest that Nomad would
// give, and clients only compare it.
[[nodiscard]] std::string acl_hash(const std::vector<std::string>& parts);

// It holds the token's secret.
[[nodiscard]] schema::JsonValue token_json(const schema::AclToken& token);
[[nodiscard]] schema::JsonValue token_stub_json(const schema::AclToken& token);
[[nodiscard]] schema::JsonValue policy_json(const schema::AclPolicy& policy);
[[nodiscard]] schema::JsonValue policy_stub_json(const schema::AclPolicy& policy);
[[nodiscard]] schema::JsonValue role_json(const schema::AclRole& role);

// The value of "RulesJSON", with `policy = "read"` written out as capabilities. It is null where
// the rules cannot be read.
[[nodiscard]] schema::JsonValue policy_rules_json(const std::string& rules);

// ExpirationTTL may be a text such as "1h", or a number of nanoseconds.
[[nodiscard]] Result<schema::AclToken> token_from_json(schema::JsonValue json);

}  // namespace drover::agent
