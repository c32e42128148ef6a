#include "engine/schema/objects/declarations.hpp"

#include <algorithm>

#include "engine/base/ensure.hpp"
#include "engine/base/strings.hpp"
#include "engine/base/uuid.hpp"
#include "engine/schema/request.pb.h"

namespace drover::schema {
namespace {

template <class Holder>
const google::protobuf::FieldOptions& options_of_field(int number) {
    const auto* const field = Holder::descriptor()->FindFieldByNumber(number);
    return field != nullptr ? field->options() : google::protobuf::FieldOptions::default_instance();
}

template <class Holder>
OneofFields fields_of_oneof(const char* name) {
    const auto* const oneof = Holder::descriptor()->FindOneofByName(name);
    OneofFields fields;
    for (int i = 0; i < oneof->field_count(); ++i) fields.push_back(oneof->field(i));
    return fields;
}

const google::protobuf::FieldDescriptor* declared_field(const google::protobuf::Descriptor* type,
                                                        const std::string& name) {
    const auto* const field = type->FindFieldByName(name);
    ENSURE(field != nullptr);
    return field;
}

}  // namespace

const CallOptions& declaration_of(const Request& request) {
    if (request.has_query())
        return options_of_field<Query>(request.query().kind_case()).GetExtension(call);
    return options_of_field<Request>(request.body_case()).GetExtension(call);
}

const EntryOptions& declaration_of(const Entry& entry) {
    return options_of_field<Entry>(entry.body_case()).GetExtension(entry_type);
}

const ViewOptions& declaration_of(const ViewQuery& view) {
    const auto* const kind = ViewQuery::Kind_descriptor()->FindValueByNumber(view.kind());
    return kind != nullptr ? kind->options().GetExtension(view_type)
                           : ViewOptions::default_instance();
}

std::string view_name(const google::protobuf::EnumValueDescriptor& kind) {
    std::string name = ascii_lower(kind.name());
    std::ranges::replace(name, '_', '-');
    return name;
}

bool is_window(const google::protobuf::EnumValueDescriptor& kind) {
    return kind.number() >= ViewQuery::JOBS;
}

OneofFields write_fields() {
    OneofFields fields = fields_of_oneof<Request>("body");
    std::erase(fields, Request::descriptor()->FindFieldByNumber(Request::kQuery));
    return fields;
}

OneofFields query_fields() { return fields_of_oneof<Query>("kind"); }

OneofFields entry_fields() { return fields_of_oneof<Entry>("body"); }

std::vector<const google::protobuf::EnumValueDescriptor*> view_kinds() {
    const auto& values = *ViewQuery::Kind_descriptor();
    std::vector<const google::protobuf::EnumValueDescriptor*> kinds;
    kinds.reserve(static_cast<std::size_t>(values.value_count()));
    for (int i = 0; i < values.value_count(); ++i) kinds.push_back(values.value(i));
    return kinds;
}

const std::vector<SearchContext>& search_contexts() {
    static const auto all = [] {
        std::vector<SearchContext> contexts;
        for (const auto* const field : query_fields()) {
            if (field->options().HasExtension(searchable))
                contexts.push_back({field, &field->options().GetExtension(searchable)});
        }
        std::ranges::stable_sort(contexts, {},
                                 [](const auto& one) { return one.options->position(); });
        return contexts;
    }();
    return all;
}

std::vector<SearchContext> search_contexts_by_name() {
    std::vector<SearchContext> contexts = search_contexts();
    std::ranges::sort(contexts, {}, &SearchContext::name);
    return contexts;
}

std::vector<std::string> listed_ids(const SearchContext& context, const Response& response) {
    const auto path = split<std::string>(context.options->ids(), '.');
    ENSURE(path.size() == 3);
    const auto* const body_field = declared_field(Response::descriptor(), path[0]);
    const auto* const list_field = declared_field(body_field->message_type(), path[1]);
    const auto* const id_field = declared_field(list_field->message_type(), path[2]);
    const auto& body = Response::GetReflection()->GetMessage(response, body_field);
    std::vector<std::string> ids;
    for (int i = 0; i < body.GetReflection()->FieldSize(body, list_field); ++i) {
        const auto& row = body.GetReflection()->GetRepeatedMessage(body, list_field, i);
        std::string& id = ids.emplace_back(row.GetReflection()->GetString(row, id_field));
        if (!id_field->options().GetExtension(uuid)) continue;
        const auto parsed = Uuid::from_raw(id);
        id = parsed ? parsed->text() : "";
    }
    return ids;
}

}  // namespace drover::schema
