#include "agent/api/json/namespaces.hpp"

#include "engine/schema/json.hpp"
#include "engine/schema/json/field_plan.hpp"

namespace drover::agent {
namespace {

// Finds a field's value by every spelling of its key that the reader accepts.
template <class Message>
schema::JsonValue value_of_field(const schema::JsonValue& json, int number) {
    if (json.object() == nullptr) return {};
    for (const auto& [key, value] : *json.object()) {
        const schema::FieldPlan* const plan = schema::plan_of(*Message::descriptor()).find(key);
        if (plan != nullptr && plan->field->number() == number) return value;
    }
    return {};
}

// An empty list of what is allowed differs from none, which a repeated field cannot tell.
template <class Rules>
void show_empty_list(const Rules& rules, const char* key, schema::JsonValue& json) {
    if (!rules.allows_only_default()) return;
    schema::JsonValue shown = schema::to_json_value(rules);
    shown.set("Allowed", schema::JsonValue::Array{});
    json.set(key, std::move(shown));
}

template <class Rules>
void read_empty_list(const schema::JsonValue& json, int number, schema::Namespace& row,
                     Rules* (schema::Namespace::*rules)()) {
    const auto allowed = value_of_field<Rules>(value_of_field<schema::Namespace>(json, number),
                                               Rules::kAllowedFieldNumber);
    if (allowed.array() != nullptr && allowed.array()->empty())
        (row.*rules)()->set_allows_only_default(true);
}

// Nomad's clients send such rules for a namespace that has none. They need no feature level.
bool restricts_nothing(const schema::NamespaceClusters& rules) {
    return (rules.default_().empty() || rules.default_() == "default") && rules.allowed().empty() &&
           rules.denied().empty() && !rules.allows_only_default();
}

}  // namespace

schema::JsonValue namespace_to_json(const schema::Namespace& row) {
    schema::JsonValue json = schema::to_json_value(row);
    show_empty_list(row.node_pool_configuration(), "NodePoolConfiguration", json);
    show_empty_list(row.vault_configuration(), "VaultConfiguration", json);
    show_empty_list(row.consul_configuration(), "ConsulConfiguration", json);
    return json;
}

Result<void> namespace_from_json(const schema::JsonValue& json, schema::Namespace& row) {
    using Row = schema::Namespace;
    return schema::from_json_value(json, row).map([&] {
        read_empty_list(json, Row::kNodePoolConfigurationFieldNumber, row,
                        &Row::mutable_node_pool_configuration);
        read_empty_list(json, Row::kVaultConfigurationFieldNumber, row,
                        &Row::mutable_vault_configuration);
        read_empty_list(json, Row::kConsulConfigurationFieldNumber, row,
                        &Row::mutable_consul_configuration);
        if (restricts_nothing(row.vault_configuration())) row.clear_vault_configuration();
        if (restricts_nothing(row.consul_configuration())) row.clear_consul_configuration();
    });
}

}  // namespace drover::agent
