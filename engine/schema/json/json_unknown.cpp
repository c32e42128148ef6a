#include "engine/schema/json/json_unknown.hpp"

#include <google/protobuf/descriptor.h>

#include "engine/schema/json/field_plan.hpp"
#include "engine/schema/value.pb.h"

namespace drover::schema {
namespace {

using Paths = std::vector<std::string>;

bool asks_for_something(const JsonValue& json) {
    if (json.is_null() || json == JsonValue{false} || json == JsonValue{0}) return false;
    if (const auto* text = json.text()) return !text->empty();
    if (const auto* items = json.array()) return !items->empty();
    if (const auto* members = json.object()) return !members->empty();
    return true;
}

void find_unknown(const JsonValue& json, const google::protobuf::Descriptor& type,
                  const std::string& at, Paths& found);

void find_unknown_in_field(const JsonValue& json, const FieldPlan& plan, const std::string& at,
                           Paths& found) {
    const auto* const type = plan.field->message_type();
    if (type == nullptr || type == Value::descriptor()) return;
    if (plan.map_key != nullptr) {
        if (plan.map_value != nullptr || json.object() == nullptr) return;
        for (const auto& [key, value] : *json.object())
            find_unknown(value, *type, at + "." + key, found);
    } else if (const auto* const items = json.array()) {
        for (std::size_t i = 0; i < items->size(); ++i) {
            find_unknown((*items)[i], *type, at + "[" + std::to_string(i) + "]", found);
        }
    } else {
        find_unknown(json, *type, at, found);
    }
}

void find_unknown(const JsonValue& json, const google::protobuf::Descriptor& type,
                  const std::string& at, Paths& found) {
    if (json.object() == nullptr) return;
    const MessagePlan& plan = plan_of(type);
    for (const auto& [name, value] : *json.object()) {
        const std::string path = at.empty() ? name : at + "." + name;
        const FieldPlan* const known = plan.find(name);
        if (known != nullptr && !known->hidden) {
            find_unknown_in_field(value, *known, path, found);
        } else if (asks_for_something(value)) {
            found.push_back(path);
        }
    }
}

}  // namespace

std::vector<std::string> unknown_members(const JsonValue& json,
                                         const google::protobuf::Descriptor& type) {
    Paths found;
    find_unknown(json, type, {}, found);
    return found;
}

}  // namespace drover::schema
