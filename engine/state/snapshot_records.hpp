// The message types of a snapshot's records, for code that decodes them one by one.
#pragma once

#include <string_view>

namespace google::protobuf {
class Message;
}

namespace drover::state {

// An empty message of the section's type; null for a section that this release does not know.
[[nodiscard]] const google::protobuf::Message* record_prototype(std::string_view section);

}  // namespace drover::state
