// An answer that is made step by step on the threads of Rounds. The next step is taken when the
// receiver has all bytes of the last one, so nothing piles up for a slow reader.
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
    std::optional<std::string> bytes{};  // none: nothing is sent; empty: a sign of life
    std::optional<Duration> pause{};     // until the next step; none: this was the last
};
// It must not block.
using Producer = std::function<Result<Produced>()>;

[[nodiscard]] std::unique_ptr<Reading> read_produced(Rounds& rounds, Producer producer,
                                                     FileReceiver receiver);

// ---- what an agent produces

[[nodiscard]] Result<Producer> log_monitor(const std::string& level, bool as_json);
// The file as it is now; what is added later is left out.
[[nodiscard]] Result<Producer> log_file_content(const Config& config);
[[nodiscard]] Result<Producer> profile_called(const std::string& name, std::uint32_t seconds,
                                              bool as_text);

}  // namespace drover::agent
