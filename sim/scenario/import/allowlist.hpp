// Decides which fields of stored objects may be copied out of a cluster.
#pragma once

#include <google/protobuf/message.h>

namespace drover::sim {

// Recursively clears every text and block that is not on the allowlist, and all unknown fields.
void keep_allowed_fields(google::protobuf::Message& message);

}  // namespace drover::sim
