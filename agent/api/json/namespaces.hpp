// The JSON form of a namespace, in which an empty list of allowed pools differs from none.
#pragma once

#include "engine/base/result.hpp"
#include "engine/schema/json_value.hpp"
#include "engine/schema/namespace.pb.h"

namespace drover::agent {

[[nodiscard]] schema::JsonValue namespace_to_json(const schema::Namespace& row);
[[nodiscard]] Result<void> namespace_from_json(const schema::JsonValue& json,
                                               schema::Namespace& row);

}  // namespace drover::agent
