#include "sim/scenario/import/allowlist.hpp"

#include <algorithm>
#include <vector>

#include "engine/base/strings.hpp"
#include "engine/schema/options.pb.h"

namespace drover::sim {
namespace {

using google::protobuf::FieldDescriptor;

bool is_imported(const google::protobuf::Descriptor& type) {
    return type.options().HasExtension(schema::imported_fields);
}

void clear_other_fields(google::protobuf::Message& message) {
    const google::protobuf::Descriptor& type = *message.GetDescriptor();
    if (!is_imported(type)) return message.Clear();
    const auto allowed = split(type.options().GetExtension(schema::imported_fields), ' ');
    const google::protobuf::Reflection& access = *message.GetReflection();
    std::vector<const FieldDescriptor*> fields;
    access.ListFields(message, &fields);
    for (const FieldDescriptor* const field : fields) {
        const auto* const block = field->message_type();
        if (block == nullptr && field->cpp_type() != FieldDescriptor::CPPTYPE_STRING) continue;
        if (std::ranges::count(allowed, field->name()) > 0) continue;
        if (block == nullptr || !is_imported(*block)) {
            access.ClearField(&message, field);
        } else if (!field->is_repeated()) {
            clear_other_fields(*access.MutableMessage(&message, field));
        } else {
            for (int i = 0; i < access.FieldSize(message, field); ++i)
                clear_other_fields(*access.MutableRepeatedMessage(&message, field, i));
        }
    }
}

}  // namespace

void keep_allowed_fields(google::protobuf::Message& message) {
    message.DiscardUnknownFields();
    clear_other_fields(message);
}

}  // namespace drover::sim
