#include "agent/api/json/known_keys.hpp"

#include <set>

#include "engine/base/near.hpp"
#include "engine/base/quoted.hpp"
#include "engine/base/strings.hpp"
#include "engine/schema/json/field_plan.hpp"

namespace drover::agent {
namespace {

// For a misspelt key, and for the HCL name of one.
std::string remedy_for_json_key(std::string key, const schema::MessagePlan& plan) {
    std::erase_if(key, [](char c) { return c == '_' || c == '-' || c == ' '; });
    if (const schema::FieldPlan* const meant = plan.find(key))
        return "did you mean " + drover::quoted(meant->json_name) + "?";
    std::vector<std::string> known;
    for (const schema::FieldPlan& field : plan.fields) {
        if (!field.hidden) known.push_back(field.json_name);
    }
    const auto meant = closest(key, known);
    return meant ? "did you mean " + drover::quoted(*meant) + "?"
                 : "the keys are " + joined(known, ", ");
}

}  // namespace

Result<void> check_json_keys(const schema::JsonValue& json,
                             const google::protobuf::Descriptor& type, const std::string& path) {
    using schema::JsonValue;
    if (const JsonValue::Array* const items = json.array()) {
        for (const JsonValue& item : *items) {
            if (auto good = check_json_keys(item, type, path); !good) return good;
        }
    }
    if (json.object() == nullptr) return {};
    const schema::MessagePlan& plan = schema::plan_of(type);
    std::set<std::string> seen;
    for (const auto& [key, value] : *json.object()) {
        const schema::FieldPlan* const field = plan.find(key);
        if (field == nullptr) {
            if (value.is_null() || value == JsonValue{""} ||
                value == JsonValue{JsonValue::Array{}} || value == JsonValue{JsonValue::Object{}})
                continue;
            return fail(Errc::invalid_argument, "the key " + drover::quoted(path + key) +
                                                    " is not known; " +
                                                    remedy_for_json_key(key, plan));
        }
        if (!seen.insert(field->json_name).second) {
            return fail(Errc::invalid_argument,
                        "the key " + drover::quoted(path + key) + " appears twice; write it once");
        }
        if (field->map_key != nullptr || field->field->message_type() == nullptr) continue;
        if (auto good = check_json_keys(value, *field->field->message_type(), path + key + ".");
            !good)
            return good;
    }
    return {};
}

}  // namespace drover::agent
