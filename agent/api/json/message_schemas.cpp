#include "agent/api/json/message_schemas.hpp"

#include <google/protobuf/descriptor.h>

#include <algorithm>
#include <utility>

#include "engine/base/strings.hpp"
#include "engine/schema/value.pb.h"

namespace drover::agent {

using google::protobuf::Descriptor;
using google::protobuf::FieldDescriptor;
using schema::JsonValue;

namespace {

JsonValue typed_schema(const char* type, const char* format = nullptr) {
    JsonValue json = JsonValue::Object{{"type", type}};
    if (format != nullptr) json.set("format", format);
    return json;
}

JsonValue enum_schema(const google::protobuf::EnumDescriptor& type) {
    JsonValue::Array names;
    for (int at = 0; at < type.value_count(); ++at) names.emplace_back(type.value(at)->name());
    return JsonValue::Object{{"type", "string"}, {"enum", std::move(names)}};
}

// An absent ID is the empty string, which the format "uuid" would not allow.
JsonValue string_schema(const schema::FieldPlan& plan) {
    JsonValue json = typed_schema("string");
    if (plan.uuid) {
        json.set("description", "A UUID, or empty");
    } else if (plan.field->type() == FieldDescriptor::TYPE_BYTES) {
        json.set("format", "byte");
        json.set("nullable", true);
    }
    return json;
}

}  // namespace

JsonValue free_form_schema() {
    return JsonValue::Object{{"description", "Free-form: no schema message defines this JSON"}};
}

JsonValue MessageSchemas::schema_of(const Descriptor& type, std::string_view by_hand) {
    if (&type == schema::Value::descriptor() || &type == schema::ObjectValue::descriptor())
        return free_form_schema();
    if (!by_hand.empty()) {
        JsonValue json = object_schema(type);
        for (const std::string_view name : split(by_hand, ' '))
            json.find("properties")->set(name, free_form_schema());
        return json;
    }
    const std::string name = type.full_name().substr(type.file()->package().size() + 1);
    // The entry exists before its fields are described, because a message may contain itself.
    if (const auto [entry, is_new] = components_.try_emplace(name); is_new)
        entry->second = object_schema(type);
    return JsonValue::Object{{"$ref", "#/components/schemas/" + name}};
}

JsonValue MessageSchemas::components() const {
    return JsonValue::Object(components_.begin(), components_.end());
}

// An absent message is null. OpenAPI 3.0 ignores `nullable` beside a reference, so it stands here.
JsonValue MessageSchemas::object_schema(const Descriptor& type) {
    JsonValue::Object properties;
    for (const schema::FieldPlan& plan : schema::plan_of(type).fields) {
        if (!plan.hidden) properties.emplace_back(plan.json_name, field_schema(plan));
    }
    return JsonValue::Object{{"type", "object"},
                             {"nullable", true},
                             {"properties", std::move(properties)},
                             {"additionalProperties", false}};
}

JsonValue MessageSchemas::field_schema(const schema::FieldPlan& plan) {
    if (!plan.field->is_repeated()) {
        JsonValue json = value_schema(plan);
        if (plan.field->has_presence() && json.find("type") != nullptr) json.set("nullable", true);
        return json;
    }
    const bool is_map = plan.map_key != nullptr;
    JsonValue json = typed_schema(is_map ? "object" : "array");
    json.set(is_map ? "additionalProperties" : "items",
             is_map ? map_value_schema(plan) : value_schema(plan));
    if (!plan.empty_list || plan.secret) json.set("nullable", true);
    return json;
}

JsonValue MessageSchemas::map_value_schema(const schema::FieldPlan& plan) {
    const Descriptor& row = *plan.field->message_type();
    if (plan.map_value == nullptr) return schema_of(row);
    const auto& fields = schema::plan_of(row).fields;
    return field_schema(*std::ranges::find(fields, plan.map_value, &schema::FieldPlan::field));
}

// Describes the field's only value, or one item of its list.
JsonValue MessageSchemas::value_schema(const schema::FieldPlan& plan) {
    switch (plan.field->cpp_type()) {
        case FieldDescriptor::CPPTYPE_INT32:
            return typed_schema("integer", "int32");
        case FieldDescriptor::CPPTYPE_INT64:
        case FieldDescriptor::CPPTYPE_UINT32:
            return plan.rfc3339 ? typed_schema("string", "date-time")
                                : typed_schema("integer", "int64");
        case FieldDescriptor::CPPTYPE_UINT64:
            return typed_schema("integer", "uint64");
        case FieldDescriptor::CPPTYPE_DOUBLE:
        case FieldDescriptor::CPPTYPE_FLOAT:
            return typed_schema("number", "double");
        case FieldDescriptor::CPPTYPE_BOOL:
            return typed_schema("boolean");
        case FieldDescriptor::CPPTYPE_ENUM:
            return enum_schema(*plan.field->enum_type());
        case FieldDescriptor::CPPTYPE_STRING:
            return string_schema(plan);
        case FieldDescriptor::CPPTYPE_MESSAGE:
            break;
    }
    return schema_of(*plan.field->message_type());
}

}  // namespace drover::agent
