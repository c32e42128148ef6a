// A response that is produced step by step on the poller's threads. The next step runs only after
// the receiver has accepted all bytes of the previous one, so nothing piles up for a slow reader.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "agent/config/config.hpp"
#include "agent/streams/file_stream.hpp"
#include "io/runtime/poller.hpp"

namespace drover::agent {

struct Produced {
    std::optional<std::string> bytes{};  // nullopt sends nothing; "" sends a heartbeat
    std::optional<Duration> pause{};     // the delay until the next step; nullopt after the last
};
// Produces the next step of a response, and must not block.
using Producer = std::function<Result<Produced>()>;

[[nodiscard]] std::unique_ptr<FileStream> read_produced(Poller& poller, Producer producer,
                                                        FileReceiver receiver);

// ---- the agent's producers

[[nodiscard]] Result<Producer> log_monitor(const std::string& level, bool as_json);
// Streams the log file up to its current size. Lines that are appended later are not sent.
[[nodiscard]] Result<Producer> log_file_content(const Config& config);
[[nodiscard]] Result<Producer> profile_called(const std::string& name, std::uint32_t seconds,
                                              bool as_text);

}  // namespace drover::agent
