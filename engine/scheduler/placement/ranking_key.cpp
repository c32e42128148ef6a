#include "engine/scheduler/placement/ranking_key.hpp"

#include <google/protobuf/text_format.h>

#include <algorithm>
#include <vector>

#include "engine/base/strings.hpp"
#include "engine/schema/job.pb.h"
#include "engine/schema/options.pb.h"

namespace drover::scheduler {
namespace {

using google::protobuf::FieldDescriptor;
using google::protobuf::Message;

struct KeyField {
    const FieldDescriptor* field;
    std::vector<KeyField> parts;  // empty if the whole value counts
};

std::vector<KeyField> key_fields(const google::protobuf::Descriptor& type) {
    const auto ignored = split(type.options().GetExtension(schema::ranking_ignores), ' ');
    std::vector<KeyField> fields;
    for (int i = 0; i < type.field_count(); ++i) {
        const FieldDescriptor* const field = type.field(i);
        if (std::ranges::count(ignored, field->name()) != 0) continue;
        fields.push_back({field, {}});
        const auto* const block = field->message_type();
        if (block != nullptr && block->options().HasExtension(schema::ranking_ignores))
            fields.back().parts = key_fields(*block);
    }
    return fields;
}

// Each value and each list is followed by its size, so different contents have different keys.
class KeyWriter {
public:
    explicit KeyWriter(std::string& key) : key_{key} {}

    void add(const Message& message, const std::vector<KeyField>& fields) {
        const auto& access = *message.GetReflection();
        for (const KeyField& one : fields) {
            const int count = one.field->is_repeated() ? access.FieldSize(message, one.field)
                                                       : int{access.HasField(message, one.field)};
            for (int i = 0; i < count; ++i) {
                const std::size_t start = key_.size();
                add_value(access, message, one, i);
                add_size(key_.size() - start);
            }
            add_size(static_cast<std::size_t>(count));
        }
    }

private:
    void add_value(const google::protobuf::Reflection& access, const Message& message,
                   const KeyField& one, int index) {
        const FieldDescriptor* const field = one.field;
        const bool is_list = field->is_repeated();
        if (field->cpp_type() == FieldDescriptor::CPPTYPE_MESSAGE) {
            const Message& block = is_list ? access.GetRepeatedMessage(message, field, index)
                                           : access.GetMessage(message, field);
            if (!one.parts.empty()) return add(block, one.parts);
            block.AppendPartialToString(&key_);
        } else if (field->cpp_type() == FieldDescriptor::CPPTYPE_STRING) {
            key_ += is_list ? access.GetRepeatedString(message, field, index)
                            : access.GetString(message, field);
        } else {
            std::string text;
            google::protobuf::TextFormat::PrintFieldValueToString(message, field,
                                                                  is_list ? index : -1, &text);
            key_ += text;
        }
    }

    void add_size(std::size_t size) {
        key_.append(reinterpret_cast<const char*>(&size), sizeof size);
    }

    std::string& key_;
};

}  // namespace

std::string ranking_key(const schema::Job& job, const schema::TaskGroup& group) {
    static const auto job_fields = key_fields(*schema::Job::descriptor());
    static const auto group_fields = key_fields(*schema::TaskGroup::descriptor());
    constexpr std::size_t usual_bytes = 512;
    std::string key;
    key.reserve(usual_bytes);
    KeyWriter writer{key};
    writer.add(job, job_fields);
    writer.add(group, group_fields);
    return key;
}

}  // namespace drover::scheduler
