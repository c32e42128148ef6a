#include "tests/e2e/awkward/fields.hpp"

#include <google/protobuf/descriptor.h>

#include <algorithm>
#include <cctype>
#include <stdexcept>

#include "engine/base/strings.hpp"
#include "engine/schema/json/field_plan.hpp"
#include "engine/schema/request.pb.h"
#include "tests/e2e/awkward/raw_http.hpp"

namespace drover::agent::awkward {
namespace {

using google::protobuf::Descriptor;
using google::protobuf::FieldDescriptor;
using schema::JsonValue;
using Fields = std::map<Path, Kind>;

Path below(Path path, std::string step) {
    path.push_back(std::move(step));
    return path;
}

bool is_position(const std::string& step) { return std::isdigit(step.front()) != 0; }

void add_present(const JsonValue& value, const Path& path, Fields& fields) {
    if (const auto* members = value.object()) {
        fields.emplace(path, Kind::other);
        for (const auto& [name, member] : *members) add_present(member, below(path, name), fields);
    } else if (const auto* elements = value.array()) {
        fields.emplace(path, Kind::list);
        if (!elements->empty()) add_present(elements->front(), below(path, "0"), fields);
    } else if (!value.is_null() && value.boolean() == nullptr) {
        fields.emplace(path, value.text() != nullptr ? Kind::text : Kind::number);
    }
}

void add_declared(const Descriptor& type, const Path& path, Fields& fields);

void add_declared(const FieldDescriptor& field, const Path& path, Fields& fields) {
    if (field.message_type() != nullptr) {
        fields.emplace(path, Kind::other);
        // Skip the free-form value type of driver configurations, because it is recursive. The
        // sample request supplies its shape.
        if (field.message_type()->file() != schema::StringPair::descriptor()->file())
            add_declared(*field.message_type(), path, fields);
    } else if (field.cpp_type() != FieldDescriptor::CPPTYPE_BOOL) {
        const bool is_text = field.cpp_type() == FieldDescriptor::CPPTYPE_STRING;
        fields.emplace(path, is_text ? Kind::text : Kind::number);
    }
}

void add_declared(const Descriptor& type, const Path& path, Fields& fields) {
    for (const schema::FieldPlan& plan : schema::plan_of(type).fields) {
        const Path own = below(path, plan.json_name);
        // A message that contains itself, as the limit of a quota does, is entered only once more.
        const bool repeats =
            plan.field->message_type() == &type && std::ranges::count(path, plan.json_name) != 0;
        if (plan.hidden || repeats) continue;
        if (plan.map_key != nullptr) {
            fields[own] = Kind::map;
            add_declared(*(plan.map_value != nullptr ? plan.map_value : plan.field),
                         below(own, "key"), fields);
        } else if (plan.field->is_repeated()) {
            fields.emplace(own, Kind::list);
            add_declared(*plan.field, below(own, "0"), fields);
        } else {
            add_declared(*plan.field, own, fields);
        }
    }
}

JsonValue& ensure_child(JsonValue& parent, const std::string& step) {
    if (is_position(step)) {
        if (parent.array() == nullptr || parent.array()->empty()) parent = JsonValue::Array(1);
        return parent.array()->front();
    }
    if (parent.object() == nullptr) parent = JsonValue::Object{};
    if (parent.find(step) == nullptr) parent.set(step, {});
    return *parent.find(step);
}

}  // namespace

std::map<Path, Kind> fields_of(const JsonValue& body, const std::string& type) {
    Fields fields;
    add_present(body, {}, fields);
    if (type.empty()) return fields;
    Path path = split<std::string>(type, ':');
    const Descriptor* const message =
        schema::Request::descriptor()->file()->pool()->FindMessageTypeByName("drover.schema." +
                                                                             path.back());
    if (message == nullptr) throw std::invalid_argument{"the schema has no " + type};
    path.pop_back();
    add_declared(*message, path, fields);
    return fields;
}

const JsonValue& value_at(const JsonValue& body, const Path& path) {
    static const JsonValue null;
    const JsonValue* value = &body;
    for (const std::string& step : path) {
        const bool has_element = value->array() != nullptr && !value->array()->empty();
        value = has_element ? &value->array()->front() : value->find(step);
        if (value == nullptr) return null;
    }
    return *value;
}

std::string with_field(JsonValue body, const Path& path, const std::string& json) {
    const std::string marker = "the awkward value";
    JsonValue* value = &body;
    for (const std::string& step : path) value = &ensure_child(*value, step);
    *value = marker;
    std::string text = schema::print_json(body);
    return text.replace(text.find(marker) - 1, marker.size() + 2, json);
}

}  // namespace drover::agent::awkward
