// Describes the JSON of schema messages as the schema objects of OpenAPI 3.0. It reads the same
// field plans as the codec (engine/schema/json.hpp), so a new field needs no code here.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "engine/schema/json/field_plan.hpp"
#include "engine/schema/json_value.hpp"

namespace drover::agent {

class MessageSchemas {
public:
    // `by_hand` names the members that a handler adds or converts, separated by spaces. They may
    // hold any value. Without such members the result is a reference to a component.
    [[nodiscard]] schema::JsonValue schema_of(const google::protobuf::Descriptor& type,
                                              std::string_view by_hand = {});

    // The content of components.schemas: every message that a result has referred to.
    [[nodiscard]] schema::JsonValue components() const;

private:
    [[nodiscard]] schema::JsonValue object_schema(const google::protobuf::Descriptor& type);
    [[nodiscard]] schema::JsonValue field_schema(const schema::FieldPlan& plan);
    [[nodiscard]] schema::JsonValue map_value_schema(const schema::FieldPlan& plan);
    [[nodiscard]] schema::JsonValue value_schema(const schema::FieldPlan& plan);

    std::map<std::string, schema::JsonValue> components_;
};

// Allows any value, and says that no message defines it.
[[nodiscard]] schema::JsonValue free_form_schema();

}  // namespace drover::agent
