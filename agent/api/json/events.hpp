// Serializes events as the lines of /v1/event/stream.
#pragma once

#include <string>

#include "engine/schema/event.pb.h"

namespace drover::agent {

// Returns one line per Raft index, or "" if there are no events.
[[nodiscard]] std::string event_lines(const schema::EventList& list);

}  // namespace drover::agent
