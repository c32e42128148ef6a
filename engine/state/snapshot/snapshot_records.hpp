// The message types of a snapshot's records, for code that decodes them one by one.
#pragma once

#include <string_view>

namespace google::protobuf {
class Message;
}

namespace drover::state {

// Returns an empty message of the section's record type, or null for an unknown section.
[[nodiscard]] const google::protobuf::Message* record_prototype(std::string_view section);

}  // namespace drover::state
