// A small cluster, and the requests that the growth test enlarges.
#pragma once

#include <map>

#include "engine/schema/request.pb.h"
#include "engine/state/view.hpp"

namespace drover::growth {

// Its one node has room for any job, a CSI plugin, and a volume for many writers.
[[nodiscard]] const state::StateView& example_state();

// These requests are valid, so their cost is measured to the end.
[[nodiscard]] std::map<std::string, schema::Request> written_examples();

// Makes one request for each type in the schema, and for each choice in its body. Fields that name
// an object get one of the example state.
[[nodiscard]] std::map<std::string, schema::Request> generated_examples();

}  // namespace drover::growth
