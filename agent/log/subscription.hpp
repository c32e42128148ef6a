// A subscription to the agent's log, with its own level and format. The logger never waits for a
// subscriber: lines that do not fit into the buffer are dropped and counted.
#pragma once

#include <cstddef>
#include <functional>
#include <string>

#include "agent/log/log.hpp"

namespace drover::agent {

struct LogLine;

class LogSubscription {
public:
    static constexpr std::size_t bytes_max = std::size_t{256} << 10;  // the size of the buffer

    // `level` may be more verbose than the agent's own. The optional `on_lines` is called when the
    // first line arrives after a take(), on the logging thread and with a lock held. It may only
    // wake the reader: it must not block, log or use a subscription.
    LogSubscription(LogLevel level, bool json, std::function<void()> on_lines = {});
    // Once the destructor returns, `on_lines` is not running and will not be called again.
    ~LogSubscription();
    LogSubscription(const LogSubscription&) = delete;
    LogSubscription& operator=(const LogSubscription&) = delete;

    // Returns the lines since the last call, each with its newline. If lines were dropped, a final
    // warning gives their number. Thread-safe.
    [[nodiscard]] std::string take();

    // The logger calls these two functions.
    [[nodiscard]] static bool any_wants(LogLevel level);
    static void publish_to_all(const LogLine& line);

private:
    static void note_lowest_level();

    const LogLevel level_;
    const bool json_;
    const std::function<void()> on_lines_;
    // lines_ and dropped_ are guarded by the mutex that all subscriptions share.
    std::string lines_;
    std::size_t dropped_{};
};

}  // namespace drover::agent
