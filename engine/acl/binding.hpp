// From the verified claims of somebody who logs in to the rights and the name of their token.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "engine/base/result.hpp"
#include "engine/schema/acl.pb.h"
#include "engine/schema/json_value.hpp"

namespace drover::acl {

// {"value": {NAME: string}, "list": {NAME: [string]}}, by ClaimMappings and ListClaimMappings. A
// claim that is missing or null is left out.
[[nodiscard]] Result<schema::JsonValue> map_claims(const schema::AclAuthMethodConfig& config,
                                                   const schema::JsonValue& claims);

struct Bindings {
    bool management{};
    std::set<std::string> roles, policies;  // names, which need not exist
    std::vector<std::string> warnings;      // for the operator: rules that can never apply
};
// Adds what the rule gives, if it belongs to the method and selects these claims.
void apply_binding_rule(const schema::AclAuthMethod& method, const schema::AclBindingRule& rule,
                        const schema::JsonValue& mapped, Bindings& bindings);

// By TokenNameFormat, and cut to the length that a token's name may have.
[[nodiscard]] std::string token_name_for(const schema::AclAuthMethod& method,
                                         const schema::JsonValue& mapped);

[[nodiscard]] Result<void> check_binding_rule(const schema::AclBindingRule& rule);
[[nodiscard]] Result<void> check_token_name_format(const schema::AclAuthMethod& method);

}  // namespace drover::acl
