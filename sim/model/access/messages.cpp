#include "sim/model/access/messages.hpp"

#include <google/protobuf/text_format.h>

#include <algorithm>
#include <memory>

#include "engine/base/quoted.hpp"
#include "engine/base/strings.hpp"
#include "engine/base/uuid.hpp"

namespace drover::sim::model::access {
namespace {

using Field = google::protobuf::FieldDescriptor;

std::string bytes_without(const Message& message, std::string_view fields) {
    const std::unique_ptr<Message> copy{message.New()};
    copy->CopyFrom(message);
    for (const std::string_view name : words_of(fields)) {
        if (const Field* const field = copy->GetDescriptor()->FindFieldByName(std::string{name}))
            copy->GetReflection()->ClearField(copy.get(), field);
    }
    return copy->SerializeAsString();
}

constexpr std::size_t words_size_max = 500;

std::string bytes_in_words(const std::string& bytes) {
    const std::string id = uuid_text(bytes);
    return id.empty() ? "of " + std::to_string(bytes.size()) + " bytes" : id;
}

// `item` is -1 for a field that is not a list. A flag that is set needs no value beside its name.
std::string value_in_words(const Message& message, const Field* field, int item) {
    const google::protobuf::Reflection& fields = *message.GetReflection();
    if (field->message_type() != nullptr) {
        const std::string inside =
            in_words(item < 0 ? fields.GetMessage(message, field)
                              : fields.GetRepeatedMessage(message, field, item));
        return inside.empty() ? "" : "(" + inside + ")";
    }
    if (field->cpp_type() == Field::CPPTYPE_STRING) {
        const std::string text = item < 0 ? fields.GetString(message, field)
                                          : fields.GetRepeatedString(message, field, item);
        return field->type() == Field::TYPE_BYTES ? bytes_in_words(text) : drover::quoted(text);
    }
    std::string text;
    google::protobuf::TextFormat::PrintFieldValueToString(message, field, item, &text);
    if (field->enum_type() != nullptr) return in_words(ascii_lower(text));
    return text == "true" ? "" : text;
}

}  // namespace

std::string in_words(std::string_view name) {
    std::string text{name};
    std::ranges::replace(text, '_', ' ');
    return text;
}

std::string in_words(const Message& message) {
    std::vector<const Field*> fields;
    message.GetReflection()->ListFields(message, &fields);
    std::string text;
    for (const Field* const field : fields) {
        const int count =
            field->is_repeated() ? message.GetReflection()->FieldSize(message, field) : 1;
        for (int i = 0; i < count; ++i) {
            if (text.size() > words_size_max) return text + " and more";
            const std::string value = value_in_words(message, field, field->is_repeated() ? i : -1);
            text += i > 0 ? " and" : (text.empty() ? "" : ", ") + in_words(field->name());
            if (!value.empty()) text += " " + value;
        }
    }
    return text;
}

std::string text_in(const Message& message, const std::string& field) {
    const Field* const found = message.GetDescriptor()->FindFieldByName(field);
    if (found == nullptr || found->cpp_type() != Field::CPPTYPE_STRING) return {};
    const std::string value = message.GetReflection()->GetString(message, found);
    return found->type() == Field::TYPE_BYTES ? uuid_text(value) : value;
}

std::uint64_t number_in(const Message& message, const std::string& field) {
    const Field* const found = message.GetDescriptor()->FindFieldByName(field);
    return found == nullptr ? 0 : message.GetReflection()->GetUInt64(message, found);
}

std::string uuid_text(const std::string& raw) {
    const auto id = Uuid::from_raw(raw);
    return id ? id->text() : "";
}

std::string id_of(const Message& object) {
    for (const char* const field : {"id", "accessor_id", "path", "name", "job_id"}) {
        if (std::string id = text_in(object, field); !id.empty()) return id;
    }
    return {};
}

std::string space_of(const Message& object) {
    if (object.GetDescriptor() == schema::ScalingPolicy::descriptor()) {
        for (const auto& pair : static_cast<const schema::ScalingPolicy&>(object).target()) {
            if (pair.key() == "Namespace") return pair.value();
        }
    }
    return text_in(object, "namespace");
}

bool are_equal(const Message& one, const Message& other, std::string_view ignored) {
    return &one == &other || bytes_without(one, ignored) == bytes_without(other, ignored);
}

std::vector<std::string_view> words_of(std::string_view text) {
    std::vector<std::string_view> words;
    while (!text.empty()) {
        words.push_back(text.substr(0, text.find(' ')));
        text.remove_prefix(std::min(words.back().size() + 1, text.size()));
    }
    return words;
}

bool has_word(std::string_view words, std::string_view word) {
    for (auto at = words.find(word); at != words.npos; at = words.find(word, at + 1)) {
        const std::size_t end = at + word.size();
        if ((at == 0 || words[at - 1] == ' ') && (end == words.size() || words[end] == ' '))
            return true;
    }
    return false;
}

std::string kind_of(const schema::Request& request) {
    const Field* const field =
        request.has_query()
            ? schema::Query::descriptor()->FindFieldByNumber(request.query().kind_case())
            : schema::Request::descriptor()->FindFieldByNumber(request.body_case());
    return field == nullptr ? "nothing" : std::string{field->name()};
}

std::string subject_of(const schema::Request& request) {
    return request.has_query() ? text_in(request.query(), kind_of(request))
                               : text_in(request, kind_of(request));
}

std::string target_space(const schema::Request& request) {
    for (const std::string& space :
         {request.register_job().job().namespace_(), request.plan_job().job().namespace_(),
          request.change_variable().variable().namespace_(), request.namespace_()}) {
        if (!space.empty()) return space;
    }
    return "default";
}

const schema::TaskGroup& find_group(const schema::Job& job, const std::string& name) {
    const auto found = std::ranges::find(job.task_groups(), name, &schema::TaskGroup::name);
    return found == job.task_groups().end() ? schema::TaskGroup::default_instance() : *found;
}

std::map<std::string, std::string> as_map(
    const google::protobuf::RepeatedPtrField<schema::StringPair>& pairs) {
    std::map<std::string, std::string> map;
    for (const schema::StringPair& pair : pairs) map[pair.key()] = pair.value();
    return map;
}

std::vector<const Message*> parts_of(const Message& message) {
    const google::protobuf::Reflection& reflection = *message.GetReflection();
    std::vector<const Field*> fields;
    reflection.ListFields(message, &fields);
    std::vector<const Message*> parts;
    for (const Field* const field : fields) {
        if (field->message_type() == nullptr) continue;
        if (!field->is_repeated()) parts.push_back(&reflection.GetMessage(message, field));
        for (int i = 0; field->is_repeated() && i < reflection.FieldSize(message, field); ++i)
            parts.push_back(&reflection.GetRepeatedMessage(message, field, i));
    }
    return parts;
}

}  // namespace drover::sim::model::access
