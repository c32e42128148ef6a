// Reads streaming responses that consist of consecutive JSON objects, such as logs and events.
#pragma once

#include <functional>
#include <string>

#include "agent/cli/api_client.hpp"

namespace drover::agent::cli {

// Passes each object to `receiver` until the response ends or `receiver` returns false. Heartbeats
// arrive as empty objects.
[[nodiscard]] Result<void> stream_objects(
    ApiClient& api, const std::string& path, const Parameters& parameters,
    const std::function<bool(const schema::JsonValue&)>& receiver);

// Returns the decoded payload of a log frame.
[[nodiscard]] std::string frame_data(const schema::JsonValue& frame);

}  // namespace drover::agent::cli
