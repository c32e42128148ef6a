// Finds JSON members that match no schema field. from_json() ignores them, so the user should be
// warned.
#pragma once

#include <string>
#include <vector>

#include "engine/schema/json_value.hpp"

namespace google::protobuf {
class Descriptor;
}

namespace drover::schema {

// Returns paths such as "TaskGroups[0].Cuont". Members that are null, empty, false or 0 are not
// listed, because other releases print the defaults of their own fields.
[[nodiscard]] std::vector<std::string> unknown_members(const JsonValue& json,
                                                       const google::protobuf::Descriptor& type);

}  // namespace drover::schema
