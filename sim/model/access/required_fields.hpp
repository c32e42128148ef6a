// The fields that the API fills in every object of a type.
#pragma once

#include <string>

#include "sim/model/access/messages.hpp"

namespace drover::sim::model::access {

// Returns the name of a required field that is empty in the object or in one of its parts, or "".
[[nodiscard]] std::string missing_field(const Message& object);

}  // namespace drover::sim::model::access
