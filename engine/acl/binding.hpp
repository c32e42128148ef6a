// Applies binding rules: maps a login's verified claims to the token's roles, policies and name.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "engine/base/result.hpp"
#include "engine/schema/acl.pb.h"
#include "engine/schema/json_value.hpp"

namespace drover::acl {

// Applies ClaimMappings and ListClaimMappings, and returns {"value": {NAME: string}, "list": {NAME:
// [string]}}. Missing and null claims are omitted.
[[nodiscard]] Result<schema::JsonValue> map_claims(const schema::AclAuthMethodConfig& config,
                                                   const schema::JsonValue& claims);

struct Bindings {
    bool management{};
    std::set<std::string> roles, policies;  // names; the roles and policies may not exist
    std::vector<std::string> warnings;      // one for each rule that can never apply
};
// Adds the rule's role or policy to `bindings` if the rule belongs to `method` and its selector
// matches the claims.
void apply_binding_rule(const schema::AclAuthMethod& method, const schema::AclBindingRule& rule,
                        const schema::JsonValue& mapped, Bindings& bindings);

// Renders TokenNameFormat and truncates the result to the maximum length of a token name.
[[nodiscard]] std::string token_name_for(const schema::AclAuthMethod& method,
                                         const schema::JsonValue& mapped);

[[nodiscard]] Result<void> check_binding_rule(const schema::AclBindingRule& rule);
[[nodiscard]] Result<void> check_token_name_format(const schema::AclAuthMethod& method);

}  // namespace drover::acl
