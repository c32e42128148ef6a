// Evaluates the filter expressions that the tenants draw.
#pragma once

#include <string_view>

#include "sim/model/access/messages.hpp"

namespace drover::sim::model::access {

// It knows Name, Namespace and ModifyIndex, a node's Meta, Events and TLSEnabled, and literals
// without special signs.
[[nodiscard]] bool passes_filter(std::string_view filter, const Message& object);

}  // namespace drover::sim::model::access
