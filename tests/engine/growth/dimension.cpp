#include "tests/engine/growth/dimension.hpp"

#include <set>
#include <span>

namespace drover::growth {
namespace {

using google::protobuf::Message;
using Field = google::protobuf::FieldDescriptor;

Message& first_part(Message& message, const Field* field) {
    const auto& access = *message.GetReflection();
    if (!field->is_repeated()) return *access.MutableMessage(&message, field);
    if (access.FieldSize(message, field) == 0) return *access.AddMessage(&message, field);
    return *access.MutableRepeatedMessage(&message, field, 0);
}

void append_text(Message& message, const Field* field, const std::string& more) {
    const auto& access = *message.GetReflection();
    if (!field->is_repeated())
        return access.SetString(&message, field, access.GetString(message, field) + more);
    if (access.FieldSize(message, field) == 0) return access.AddString(&message, field, more);
    access.SetRepeatedString(&message, field, 0,
                             access.GetRepeatedString(message, field, 0) + more);
}

// Equal elements would be refused, merged, or found in a cache.
void make_distinct(Message& element, int number) {
    static const std::set<std::string> keys{"name",
                                            "key",
                                            "label",
                                            "id",
                                            "dest_path",
                                            "r_target",
                                            "destination_name",
                                            "local_bind_address"};
    for (int i = 0; i < element.GetDescriptor()->field_count(); ++i) {
        const Field* const field = element.GetDescriptor()->field(i);
        if (field->type() == Field::TYPE_STRING && keys.contains(field->name()))
            append_text(element, field, std::to_string(number));
    }
}

void grow_list(Message& message, const Field* field, int size) {
    const auto& access = *message.GetReflection();
    if (field->message_type() == nullptr) append_text(message, field, "");
    for (int i = std::max(access.FieldSize(message, field), 1); i < size; ++i) {
        if (field->message_type() != nullptr) {
            const Message& first = first_part(message, field);
            Message& added = *access.AddMessage(&message, field);
            added.CopyFrom(first);
            make_distinct(added, i);
        } else {
            const std::string suffix = field->type() == Field::TYPE_BYTES ? "" : std::to_string(i);
            access.AddString(&message, field, access.GetRepeatedString(message, field, 0) + suffix);
        }
    }
    // Other fields may name the original, and a search finds it last.
    if (size > 1) access.SwapElements(&message, field, 0, access.FieldSize(message, field) - 1);
}

void add_number(Message& message, const Field* field, int number) {
    const auto& access = *message.GetReflection();
    const auto write = [&](auto add, auto set, auto value) {
        (access.*(field->is_repeated() ? add : set))(&message, field, value);
    };
    using Access = google::protobuf::Reflection;
    const auto natural = static_cast<std::uint32_t>(number);
    switch (field->cpp_type()) {
        case Field::CPPTYPE_INT32:
            return write(&Access::AddInt32, &Access::SetInt32, number);
        case Field::CPPTYPE_INT64:
            return write(&Access::AddInt64, &Access::SetInt64, number);
        case Field::CPPTYPE_UINT32:
            return write(&Access::AddUInt32, &Access::SetUInt32, natural);
        default:
            return write(&Access::AddUInt64, &Access::SetUInt64, natural);
    }
}

bool is_integer(const Field* field) { return field->cpp_type() <= Field::CPPTYPE_UINT64; }

void collect_dimensions(const Message& message, bool is_present, std::vector<const Field*>& path,
                        std::vector<Dimension>& found) {
    const auto& access = *message.GetReflection();
    for (int i = 0; i < message.GetDescriptor()->field_count(); ++i) {
        const Field* const field = message.GetDescriptor()->field(i);
        const bool is_list = field->is_repeated();
        const bool is_set =
            is_list ? access.FieldSize(message, field) > 0 : access.HasField(message, field);
        if (field->real_containing_oneof() != nullptr && !is_set) continue;
        const bool is_text = field->cpp_type() == Field::CPPTYPE_STRING;
        const auto* const type = field->message_type();
        path.push_back(field);
        if (type != nullptr && is_present) {
            const Message& part = !is_set   ? *access.GetMessageFactory()->GetPrototype(type)
                                  : is_list ? access.GetRepeatedMessage(message, field, 0)
                                            : access.GetMessage(message, field);
            collect_dimensions(part, is_set, path, found);
        }
        if (is_text) found.push_back({path, Dimension::Kind::text});
        if (is_integer(field) || (is_list && (is_text || type != nullptr)))
            found.push_back({path, is_list ? Dimension::Kind::list : Dimension::Kind::count});
        path.pop_back();
    }
}

}  // namespace

std::string Dimension::name() const {
    std::string text;
    for (const Field* const field : path)
        text.append(text.empty() ? "" : ".").append(field->name());
    return kind == Kind::list ? text + "[]" : text;
}

Message& Dimension::owner_in(Message& root) const {
    Message* message = &root;
    for (const Field* const field : std::span{path}.first(path.size() - 1))
        message = &first_part(*message, field);
    return *message;
}

bool Dimension::is_set_in(const Message& root) const {
    const Message* message = &root;
    for (const Field* const field : path) {
        const auto& access = *message->GetReflection();
        if (field->is_repeated() ? access.FieldSize(*message, field) == 0
                                 : !access.HasField(*message, field))
            return false;
        if (field->message_type() != nullptr)
            message = field->is_repeated() ? &access.GetRepeatedMessage(*message, field, 0)
                                           : &access.GetMessage(*message, field);
    }
    return true;
}

void Dimension::write(Message& root, const std::string& text, bool replaces) const {
    Message& message = owner_in(root);
    if (replaces) message.GetReflection()->ClearField(&message, path.back());
    append_text(message, path.back(), text);
}

void Dimension::grow(Message& root, int size) const {
    Message* const message = &owner_in(root);
    if (kind == Kind::text)
        return append_text(*message, path.back(), std::string(static_cast<std::size_t>(size), 'a'));
    if (!is_integer(path.back())) return grow_list(*message, path.back(), size);
    for (int i = kind == Kind::list ? 1 : size; i <= size; ++i)
        add_number(*message, path.back(), i);
}

std::vector<Dimension> dimensions_of(const Message& message) {
    std::vector<const Field*> path;
    std::vector<Dimension> found;
    collect_dimensions(message, true, path, found);
    return found;
}

}  // namespace drover::growth
