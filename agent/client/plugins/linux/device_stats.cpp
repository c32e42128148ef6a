#include "agent/client/plugins/device_stats.hpp"

#include <cmath>

namespace drover::agent {
namespace {

using schema::JsonValue;

JsonValue device_value_json(const plugin::DeviceStats::Value& value) {
    JsonValue json = JsonValue::Object{{"Unit", value.unit()}, {"Desc", value.description()}};
    if (value.has_real() && std::isfinite(value.real().value()))
        json.set("FloatNumeratorVal", value.real().value());
    if (value.has_real_total() && std::isfinite(value.real_total().value()))
        json.set("FloatDenominatorVal", value.real_total().value());
    if (value.has_integer()) json.set("IntNumeratorVal", value.integer().value());
    if (value.has_integer_total()) json.set("IntDenominatorVal", value.integer_total().value());
    if (value.has_text()) json.set("StringVal", value.text().value());
    if (value.has_flag()) json.set("BoolVal", value.flag().value());
    return json;
}

JsonValue device_tree_json(const plugin::DeviceStats::Tree& tree) {
    JsonValue::Object nested, values;
    for (const auto& [name, one] : tree.nested()) nested.emplace_back(name, device_tree_json(one));
    for (const auto& [name, one] : tree.values()) values.emplace_back(name, device_value_json(one));
    return JsonValue::Object{{"Nested", std::move(nested)}, {"Attributes", std::move(values)}};
}

}  // namespace

void add_device_stats(const plugin::DeviceStats& stats, JsonValue::Array& groups) {
    for (const auto& group : stats.groups()) {
        JsonValue::Object instances;
        for (const auto& [id, one] : group.instances())
            instances.emplace_back(id,
                                   JsonValue::Object{{"Summary", device_value_json(one.summary())},
                                                     {"Stats", device_tree_json(one.details())}});
        groups.emplace_back(JsonValue::Object{{"Vendor", group.vendor()},
                                              {"Type", group.type()},
                                              {"Name", group.name()},
                                              {"InstanceStats", std::move(instances)}});
    }
}

}  // namespace drover::agent
