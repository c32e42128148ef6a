// See namespaces.hpp.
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

}  // namespace

schema::JsonValue namespace_to_json(const schema::Namespace& row) {
    schema::JsonValue json = schema::to_json_value(row);
    if (!row.node_pool_configuration().allows_only_default()) return json;
    schema::JsonValue rules = schema::to_json_value(row.node_pool_configuration());
    rules.set("Allowed", schema::JsonValue::Array{});
    json.set("NodePoolConfiguration", std::move(rules));
    return json;
}

Result<void> namespace_from_json(const schema::JsonValue& json, schema::Namespace& row) {
    using Rules = schema::NamespaceNodePools;
    const auto rules = value_of_field<schema::Namespace>(
        json, schema::Namespace::kNodePoolConfigurationFieldNumber);
    const auto allowed = value_of_field<Rules>(rules, Rules::kAllowedFieldNumber);
    return schema::from_json_value(json, row).map([&] {
        if (allowed.array() != nullptr && allowed.array()->empty())
            row.mutable_node_pool_configuration()->set_allows_only_default(true);
    });
}

}  // namespace drover::agent
