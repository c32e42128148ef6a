// Refuses JSON with keys that its message lacks.
#pragma once

#include <google/protobuf/descriptor.h>
#include <string>

#include "engine/base/result.hpp"
#include "engine/schema/json_value.hpp"

namespace drover::agent {

// A key that no field takes would be dropped, and with it perhaps a restriction. Other programs
// print empty ones, which say nothing. `path` precedes the key in the error.
[[nodiscard]] Result<void> check_json_keys(const schema::JsonValue& json,
                                           const google::protobuf::Descriptor& type,
                                           const std::string& path = "");

}  // namespace drover::agent
