// Converts a policy's rules to JSON, for clients that display a token's permissions. See acl.hpp.
#include <array>
#include <utility>

#include "agent/api/json/acl.hpp"
#include "agent/api/json/shapes.hpp"
#include "engine/policy/policy.hpp"
#include "engine/policy/vocabulary.hpp"

namespace drover::agent {

using schema::JsonValue;

namespace {

template <class Capability>
JsonValue capability_words(acl::Capabilities<Capability> capabilities) {
    JsonValue::Array words;
    for (const auto& word : acl::vocabulary<Capability>().capabilities) {
        if (capabilities.includes({word.meaning})) words.emplace_back(std::string{word.text});
    }
    return null_if_empty(std::move(words));
}

// Returns the shorthand, such as "read", for exactly these capabilities, or "" if there is none.
template <class Capability>
std::string coarse_word(acl::Capabilities<Capability> capabilities) {
    for (const auto& word : acl::vocabulary<Capability>().policies) {
        if (word.meaning == capabilities) return std::string{word.text};
    }
    return {};
}

template <class Rule>
JsonValue named_rule_json(const Rule& rule) {
    return JsonValue::Object{{"Name", rule.name},
                             {"Policy", coarse_word(rule.capabilities)},
                             {"Capabilities", capability_words(rule.capabilities)}};
}

template <class Rule>
JsonValue named_rules_json(const std::vector<Rule>& rules) {
    return null_if_empty(json_list(rules, named_rule_json<Rule>));
}

JsonValue namespace_rule_json(const acl::NamespaceRule& rule) {
    JsonValue::Array paths;
    for (const auto& path : rule.variables) {
        paths.emplace_back(JsonValue::Object{
            {"PathSpec", path.name}, {"Capabilities", capability_words(path.capabilities)}});
    }
    JsonValue variables;
    if (!paths.empty()) variables = JsonValue::Object{{"Paths", std::move(paths)}};
    JsonValue json = named_rule_json(rule);
    json.set("Variables", std::move(variables));
    return json;
}

JsonValue scope_rule_json(const acl::Policy& policy, acl::Scope scope) {
    constexpr std::array words{"", "list", "read", "write", "deny"};
    const acl::Level level = policy.level(scope);
    const bool has_capabilities =
        scope == acl::Scope::operator_ && policy.operator_capabilities.allows_anything();
    if (level == acl::Level::none && !has_capabilities) return {};
    JsonValue json = JsonValue::Object{{"Policy", words.at(static_cast<std::size_t>(level))}};
    if (has_capabilities) json.set("Capabilities", capability_words(policy.operator_capabilities));
    return json;
}

}  // namespace

JsonValue policy_rules_json(const std::string& rules) {
    const auto policy = acl::parse_stored_policy(rules);
    if (!policy) return {};
    JsonValue json = JsonValue::Object{
        {"Namespaces", null_if_empty(json_list(policy->namespaces, namespace_rule_json))},
        {"NodePools", named_rules_json(policy->node_pools)},
        {"HostVolumes", named_rules_json(policy->host_volumes)}};
    for (const auto& [word, scope] : acl::scope_words) {
        // Nomad shows its scopes even without a rule. Any other appears only with one.
        if (scope > acl::Scope::plugin && policy->level(scope) == acl::Level::none) continue;
        std::string name{word};
        name.front() = static_cast<char>(name.front() - 'a' + 'A');
        json.set(name, scope_rule_json(*policy, scope));
    }
    return json;
}

}  // namespace drover::agent
