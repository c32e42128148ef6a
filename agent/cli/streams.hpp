// Answers that go on: JSON objects one after another, as logs and events come.
#pragma once

#include <functional>
#include <string>

#include "agent/cli/api_client.hpp"

namespace drover::agent::cli {

// Until the answer ends or the receiver returns false. A heartbeat is an object without members.
[[nodiscard]] Result<void> stream_objects(
    ApiClient& api, const std::string& path, const Parameters& parameters,
    const std::function<bool(const schema::JsonValue&)>& receiver);

// The bytes that a frame of a log carries.
[[nodiscard]] std::string frame_data(const schema::JsonValue& frame);

}  // namespace drover::agent::cli
