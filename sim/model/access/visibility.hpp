// Which objects and secrets a response may show to its caller.
#pragma once

#include <optional>

#include "sim/model/access/caller.hpp"

namespace drover::sim::model::access {

// Returns whether lists and events show the object, or nullopt if the message is no such object.
[[nodiscard]] std::optional<bool> may_see(const Caller& caller, const Message& object);

// Describes something in the response that the caller must not see, or returns "".
[[nodiscard]] std::string leak_in(const schema::Response& response, const schema::Request& request,
                                  const Caller& caller);

}  // namespace drover::sim::model::access
