// Reads the options of declarations.proto.
#pragma once

#include <string>
#include <vector>

#include "engine/schema/declarations.pb.h"

namespace drover::schema {

class Entry;
class Request;
class Response;
class ViewQuery;

// These return empty options if the body is missing or unknown.
[[nodiscard]] const CallOptions& declaration_of(const Request& request);
[[nodiscard]] const EntryOptions& declaration_of(const Entry& entry);
[[nodiscard]] const ViewOptions& declaration_of(const ViewQuery& view);

// Returns the name of a value of ViewQuery.Kind in /v1/view, such as "node-map".
[[nodiscard]] std::string view_name(const google::protobuf::EnumValueDescriptor& kind);
[[nodiscard]] bool is_window(const google::protobuf::EnumValueDescriptor& kind);

// The fields of Request.body (without `query`), of Query.kind and of Entry.body.
using OneofFields = std::vector<const google::protobuf::FieldDescriptor*>;
[[nodiscard]] OneofFields write_fields();
[[nodiscard]] OneofFields query_fields();
[[nodiscard]] OneofFields entry_fields();
[[nodiscard]] std::vector<const google::protobuf::EnumValueDescriptor*> view_kinds();

struct SearchContext {
    const google::protobuf::FieldDescriptor* query;
    const SearchOptions* options;

    [[nodiscard]] const std::string& name() const { return options->context(); }
};
[[nodiscard]] const std::vector<SearchContext>& search_contexts();  // sorted by position
[[nodiscard]] std::vector<SearchContext> search_contexts_by_name();

// Returns the IDs, as text, in the response to the context's query.
[[nodiscard]] std::vector<std::string> listed_ids(const SearchContext& context,
                                                  const Response& response);

}  // namespace drover::schema
