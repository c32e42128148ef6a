// Writes the TypeScript types of the API's JSON, by the same field plans that the JSON codec uses.
// Usage: write_types OUTPUT
#include <fstream>
#include <iostream>
#include <map>

#include "engine/base/ensure.hpp"
#include "engine/schema/diff.pb.h"
#include "engine/schema/entry.pb.h"
#include "engine/schema/json.hpp"
#include "engine/schema/json/field_plan.hpp"
#include "engine/schema/objects/declarations.hpp"
#include "engine/schema/view.pb.h"

namespace drover::schema {
namespace {

using google::protobuf::Descriptor, google::protobuf::FieldDescriptor;

class TypeWriter {
public:
    // Also declares the types of the message's fields. Returns the type's name.
    std::string declare(const Descriptor& message) {
        if (&message == Value::descriptor()) return "unknown";
        if (&message == ObjectValue::descriptor()) return "Record<string, unknown>";
        if (!bodies_.try_emplace(message.name()).second) return message.name();
        std::string body;
        for (const FieldPlan& plan : plan_of(message).fields) {
            if (!plan.hidden)
                body += "  " + plan.json_name + (plan.omit_empty ? "?: " : ": ") + type_of(plan) +
                        ";\n";
        }
        bodies_[message.name()] = body;
        return message.name();
    }

    // Adds the view to the type `Rows` if it is a window, and otherwise to `Summaries`.
    void declare_view(const google::protobuf::EnumValueDescriptor& kind) {
        const Descriptor* const message = kind.file()->pool()->FindMessageTypeByName(
            "drover.schema." + kind.options().GetExtension(view_type).message());
        ENSURE(message != nullptr);
        const std::string member = "  '" + view_name(kind) + "': " + declare(*message) + ";\n";
        bodies_[is_window(kind) ? "Rows" : "Summaries"] += member;
    }

    void print(std::ostream& out) const {
        out << "// Generated from engine/schema by agent/ui/tools/write_types.cpp.\n";
        for (const auto& [name, body] : bodies_)
            out << "export interface " << name << " {\n" << body << "}\n";
    }

private:
    std::string element_of(const FieldDescriptor& field) {
        if (field.message_type() != nullptr) return declare(*field.message_type());
        if (field.cpp_type() == FieldDescriptor::CPPTYPE_STRING) return "string";
        if (field.cpp_type() == FieldDescriptor::CPPTYPE_BOOL) return "boolean";
        if (field.enum_type() == nullptr) return "number";
        std::string choices;
        for (int i = 0; i < field.enum_type()->value_count(); ++i)
            choices += "| '" + field.enum_type()->value(i)->name() + "' ";
        return '(' + choices + ')';
    }

    std::string type_of(const FieldPlan& plan) {
        const FieldDescriptor& field = *plan.field;
        std::string type = plan.rfc3339
                               ? "string"
                               : element_of(plan.map_value != nullptr ? *plan.map_value : field);
        if (plan.map_key != nullptr) {
            if (plan.map_value == nullptr && !plan.key_shown)
                type = "Omit<" + type + ", '" + json_name(*plan.map_key) + "'>";
            type = "Record<string, " + type + '>';
        } else if (field.is_repeated()) {
            type += "[]";
        }
        const bool may_be_absent =
            field.is_repeated() ? !plan.empty_list : field.has_presence() && !plan.as_value;
        return may_be_absent && !plan.omit_empty ? type + " | null" : type;
    }

    std::map<std::string, std::string> bodies_;
};

bool write_types(const char* path) {
    TypeWriter writer;
    const auto& views = *Overview::descriptor()->file();
    for (int i = 0; i < views.message_type_count(); ++i) writer.declare(*views.message_type(i));
    for (const auto* const kind : view_kinds()) writer.declare_view(*kind);
    for (const Descriptor* const message : {JobDiff::descriptor(), JobSubmission::descriptor(),
                                            Rebalance::descriptor(), AclObjects::descriptor()})
        writer.declare(*message);
    std::ofstream out{path};
    writer.print(out);
    return out.flush().good();
}

}  // namespace
}  // namespace drover::schema

int main(int argc, char** argv) {
    if (argc == 2 && drover::schema::write_types(argv[1])) return 0;
    std::cerr << "usage: write_types OUTPUT, where OUTPUT is a writable file\n";
    return 1;
}
