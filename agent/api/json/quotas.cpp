#include "agent/api/json/quotas.hpp"

#include <algorithm>

namespace drover::agent {
namespace {

using schema::JsonValue;

JsonValue* editable_member(JsonValue& json, std::string_view key) {
    if (json.object() == nullptr) return nullptr;
    const auto found = std::ranges::find(*json.object(), key, &JsonValue::Member::first);
    return found == json.object()->end() ? nullptr : &found->second;
}

void adapt_resources(JsonValue& resources, std::vector<std::string>& idle) {
    if (JsonValue* const storage = editable_member(resources, "Storage");
        storage != nullptr && storage->object() != nullptr) {
        for (auto& [key, value] : *storage->object()) {
            if (key == "Variables" || key == "HostVolumes") key += "MB";
        }
    }
    if (const JsonValue* const pool = editable_member(resources, "NodePool");
        pool != nullptr && pool->object() != nullptr) {
        resources.remove("NodePool");
        idle.emplace_back("RegionLimit.NodePool, which names no pool,");
    }
}

}  // namespace

void adapt_nomad_quota(JsonValue& quota, std::vector<std::string>& idle) {
    JsonValue* const limits = editable_member(quota, "Limits");
    if (limits == nullptr || limits->array() == nullptr) return;
    for (JsonValue& limit : *limits->array()) {
        if (JsonValue* const resources = editable_member(limit, "RegionLimit"))
            adapt_resources(*resources, idle);
    }
}

}  // namespace drover::agent
