#include "engine/acl/binding.hpp"

#include <algorithm>
#include <charconv>
#include <functional>
#include <optional>

#include "engine/acl/selector.hpp"
#include "engine/base/quoted.hpp"
#include "engine/base/strings.hpp"
#include "engine/base/text.hpp"
#include "engine/policy/limits.hpp"
#include "engine/schema/json/json_text.hpp"
#include "engine/state/types.hpp"

namespace drover::acl {
namespace {

using schema::JsonValue;

constexpr std::size_t name_template_bytes_max = 256;
constexpr std::string_view value_prefix = "value.";

tl::unexpected<Error> binding_error(std::string why) {
    return fail(Errc::invalid_argument, std::move(why));
}

// Resolves one segment of a JSON pointer (RFC 6901).
const JsonValue* claim_below(const JsonValue& parent, std::string_view escaped) {
    std::string name;
    for (std::size_t at = 0; at < escaped.size(); ++at) {
        const bool is_escape = escaped[at] == '~' && at + 1 < escaped.size();
        name += !is_escape ? escaped[at] : escaped[++at] == '1' ? '/' : '~';
    }
    if (parent.object() != nullptr) return parent.find(name);
    std::size_t index = 0;
    const char* const end = name.data() + name.size();
    const auto [stop, error] = std::from_chars(name.data(), end, index);
    if (parent.array() == nullptr || error != std::errc{} || stop != end) return nullptr;
    return index < parent.array()->size() ? &(*parent.array())[index] : nullptr;
}

const JsonValue* claim_at(const JsonValue& claims, std::string_view key) {
    const bool is_pointer = key.starts_with('/');
    const JsonValue* found = is_pointer ? &claims : claims.find(key);
    while (is_pointer && found != nullptr && !key.empty()) {
        const std::size_t end = std::min(key.find('/', 1), key.size());
        found = claim_below(*found, key.substr(1, end - 1));
        key.remove_prefix(end);
    }
    return found != nullptr && !found->is_null() ? found : nullptr;
}

std::optional<std::string> claim_as_text(const JsonValue& claim) {
    if (claim.text() != nullptr) return *claim.text();
    if (claim.is_null() || claim.array() != nullptr || claim.object() != nullptr)
        return std::nullopt;
    return schema::print_json(claim);
}

// `claim` is "value.NAME" or "list.NAME".
bool is_mapped(const schema::AclAuthMethodConfig& config, std::string_view claim) {
    const auto& mappings =
        claim.starts_with(value_prefix) ? config.claim_mappings() : config.list_claim_mappings();
    const std::string_view name = claim.substr(claim.find('.') + 1);
    return std::ranges::count(mappings, name, &schema::StringPair::value) != 0;
}

// `variable` is "value.NAME".
std::string mapped_value(const JsonValue& mapped, const std::string& variable) {
    const JsonValue* values = mapped.find("value");
    const JsonValue* one =
        values == nullptr ? nullptr : values->find(variable.substr(value_prefix.size()));
    return one != nullptr && one->text() != nullptr ? *one->text() : std::string{};
}

// Replaces each ${variable}. Substituted claim values are not expanded again.
Result<std::string> fill_in_variables(
    std::string_view text, const std::function<Result<std::string>(const std::string&)>& value_of) {
    if (text.size() > name_template_bytes_max) return binding_error("it is longer than 256 bytes");
    std::string filled;
    for (std::size_t open = text.find("${"); open != text.npos; open = text.find("${")) {
        const std::size_t close = text.find('}', open);
        if (close == text.npos) return binding_error("a ${ is not closed with }");
        auto value = value_of(std::string{trimmed(text.substr(open + 2, close - open - 2), " ")});
        if (!value) return value;
        filled.append(text.substr(0, open)).append(*value);
        text.remove_prefix(close + 1);
    }
    return filled.append(text);
}

// Expands a bind name with placeholder values, and adds the claims that it references to `claims`.
Result<std::string> sample_bind_name(const std::string& name, std::set<std::string>& claims) {
    return fill_in_variables(name, [&](const std::string& variable) -> Result<std::string> {
        if (!variable.starts_with(value_prefix))
            return binding_error(drover::quoted(variable) +
                                 " is not a variable; write ${value.NAME}");
        claims.insert(variable);
        return std::string{"x"};
    });
}

Result<std::string> formatted_token_name(const schema::AclAuthMethod& method,
                                         const JsonValue& mapped) {
    const auto value_of = [&](const std::string& variable) -> Result<std::string> {
        if (variable == "auth_method_type") return method.type();
        if (variable == "auth_method_name") return method.name();
        if (variable.starts_with(value_prefix) && is_mapped(method.config(), variable))
            return mapped_value(mapped, variable);
        return binding_error(drover::quoted(variable) +
                             " is not a variable; write auth_method_type, auth_method_name, or "
                             "value.NAME with a NAME from ClaimMappings");
    };
    return fill_in_variables(method.token_name_format(), value_of);
}

Result<void> check_bind_name(const schema::AclBindingRule& rule) {
    if (rule.bind_name().empty()) return binding_error("bind name is missing");
    std::set<std::string> claims;
    const auto sample = sample_bind_name(rule.bind_name(), claims);
    const std::string start = "bind name " + drover::quoted(rule.bind_name()) + " is invalid: ";
    if (!sample) return binding_error(start + sample.error().message);
    if (check_role_name(*sample)) return {};
    return binding_error(start + "a " + rule.bind_type() +
                         "'s name has 1 to 128 letters, digits and -");
}

}  // namespace

Result<JsonValue> map_claims(const schema::AclAuthMethodConfig& config, const JsonValue& claims) {
    JsonValue values{JsonValue::Object{}}, lists{JsonValue::Object{}};
    for (const schema::StringPair& mapping : config.claim_mappings()) {
        const JsonValue* claim = claim_at(claims, mapping.key());
        if (claim == nullptr) continue;
        auto text = claim_as_text(*claim);
        if (!text) {
            return binding_error("the claim " + drover::quoted(mapping.key()) + " is " +
                                 claim->kind() +
                                 "; ClaimMappings takes a string, a number or a boolean");
        }
        values.set(mapping.value(), std::move(*text));
    }
    for (const schema::StringPair& mapping : config.list_claim_mappings()) {
        const JsonValue* claim = claim_at(claims, mapping.key());
        if (claim == nullptr) continue;
        // Some providers send a one-element list as a scalar.
        JsonValue::Array items =
            claim->array() != nullptr ? *claim->array() : JsonValue::Array(1, *claim);
        std::erase_if(items, [](const JsonValue& item) { return item.is_null(); });
        for (JsonValue& item : items) {
            auto text = claim_as_text(item);
            if (!text) {
                return binding_error("the claim " + drover::quoted(mapping.key()) + " holds " +
                                     item.kind() +
                                     "; ListClaimMappings takes strings, numbers and booleans");
            }
            item = JsonValue{std::move(*text)};
        }
        lists.set(mapping.value(), std::move(items));
    }
    return JsonValue{JsonValue::Object{{"value", std::move(values)}, {"list", std::move(lists)}}};
}

void apply_binding_rule(const schema::AclAuthMethod& method, const schema::AclBindingRule& rule,
                        const JsonValue& mapped, Bindings& bindings) {
    if (rule.auth_method() != method.name()) return;
    const auto warn = [&](const std::string& why) {
        bindings.warnings.push_back("binding rule " + state::to_uuid(rule.id()).text() +
                                    " is skipped: " + why);
    };
    const auto selector = Selector::parse(rule.selector());
    if (!selector) return warn(selector.error().message);
    std::set<std::string> claims = selector->claims();
    if (const auto sample = sample_bind_name(rule.bind_name(), claims); !sample)
        return warn(sample.error().message);
    // Skip a rule that uses an unmapped claim: with a typo, `value.tema != "guests"` would match
    // every user.
    for (const std::string& claim : claims) {
        if (!is_mapped(method.config(), claim))
            return warn("the auth method maps no claim to " + drover::quoted(claim));
    }
    const auto selects = selector->matches(mapped);
    if (!selects) return warn(selects.error().message);
    if (!*selects) return;
    if (rule.bind_type() == "management") {
        bindings.management = true;
        return;
    }
    // If the claim is missing, "admin${value.team}" must not expand to "admin".
    const auto name = fill_in_variables(rule.bind_name(),
                                        [&](const std::string& variable) -> Result<std::string> {
                                            std::string value = mapped_value(mapped, variable);
                                            if (value.empty())
                                                return binding_error("the claim is missing");
                                            return value;
                                        });
    if (!name || !check_role_name(*name)) return;
    (rule.bind_type() == "role" ? bindings.roles : bindings.policies).insert(*name);
}

std::string token_name_for(const schema::AclAuthMethod& method, const JsonValue& mapped) {
    std::string name =
        schema::as_utf8(formatted_token_name(method, mapped).value_or(method.name()));
    // Remove control characters: the name is shown on terminals, and the user may control the
    // claim.
    std::ranges::replace_if(
        name, [](char c) { return static_cast<unsigned char>(c) < 0x20 || c == 0x7f; }, '?');
    return std::string{cut_text(name, name_template_bytes_max)};
}

Result<void> check_binding_rule(const schema::AclBindingRule& rule) {
    if (rule.auth_method().empty()) return binding_error("auth method is missing");
    if (auto good = check_description(rule.description()); !good) return good;
    if (const auto selector = Selector::parse(rule.selector()); !selector)
        return binding_error("selector is invalid: " + selector.error().message);
    const std::string& type = rule.bind_type();
    if (type == "role" || type == "policy") return check_bind_name(rule);
    if (type == "management") {
        if (rule.bind_name().empty()) return {};
        return binding_error("bind name should be empty for the bind type management");
    }
    return binding_error(
        (type.empty() ? "bind type is missing" : "unsupported bind type: " + drover::quoted(type)) +
        "; write role, policy or management");
}

Result<void> check_token_name_format(const schema::AclAuthMethod& method) {
    const auto sample = formatted_token_name(method, JsonValue{JsonValue::Object{}});
    if (sample) return {};
    return binding_error("invalid TokenNameFormat " + drover::quoted(method.token_name_format()) +
                         ": " + sample.error().message);
}

}  // namespace drover::acl
