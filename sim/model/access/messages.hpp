// Reads the schema's messages by field name, so that one rule can serve every kind of object.
#pragma once

#include <google/protobuf/message.h>

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "engine/schema/request.pb.h"

namespace drover::sim::model::access {

using Message = google::protobuf::Message;

// These two return "" and 0 if the message has no such field. A UUID is returned as text.
[[nodiscard]] std::string text_in(const Message& message, const std::string& field);
[[nodiscard]] std::uint64_t number_in(const Message& message, const std::string& field);
[[nodiscard]] std::string uuid_text(const std::string& raw);
[[nodiscard]] std::string id_of(const Message& object);
// Returns "" for an object that belongs to no namespace.
[[nodiscard]] std::string space_of(const Message& object);
// Compares two messages of one type. `ignored` lists field names with blanks between them.
[[nodiscard]] bool are_equal(const Message& one, const Message& other,
                             std::string_view ignored = "");
[[nodiscard]] std::vector<std::string_view> words_of(std::string_view text);
[[nodiscard]] bool has_word(std::string_view words, std::string_view word);

// Returns a text such as `name "web", limits (region "east", cpu 500)`, for a report. It is cut off
// after about 500 characters.
[[nodiscard]] std::string in_words(const Message& message);
// Returns "put token" for "put_token".
[[nodiscard]] std::string in_words(std::string_view name);

// Returns the name of the request's body, or of its query's kind.
[[nodiscard]] std::string kind_of(const schema::Request& request);
// Returns the ID or name that is the whole body of a request such as `node_pool`, or "".
[[nodiscard]] std::string subject_of(const schema::Request& request);
// The namespace of a job or variable in the request takes precedence over the request's own.
[[nodiscard]] std::string target_space(const schema::Request& request);

// Returns a group without a name if the job has no such group.
[[nodiscard]] const schema::TaskGroup& find_group(const schema::Job& job, const std::string& name);
[[nodiscard]] std::map<std::string, std::string> as_map(
    const google::protobuf::RepeatedPtrField<schema::StringPair>& pairs);
// Returns the messages in the fields of a message.
[[nodiscard]] std::vector<const Message*> parts_of(const Message& message);

}  // namespace drover::sim::model::access
