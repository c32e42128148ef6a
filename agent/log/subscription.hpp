// A subscription to the agent's log, with a level and a form of its own. The logger never waits for
// a subscriber: lines that find no room are dropped and counted.
#pragma once

#include <cstddef>
#include <functional>
#include <string>

#include "agent/log/log.hpp"

namespace drover::agent {

struct LogLine;

class LogWatch {
public:
    static constexpr std::size_t bytes_max = std::size_t{256} << 10;  // that wait for take()

    // `level` may lie below the agent's own. `on_lines` may be empty. It is called when the first
    // line waits after a take(), on the thread that logs and with a lock held: it only wakes the
    // reader, and it neither blocks nor logs nor uses a watch.
    LogWatch(LogLevel level, bool json, std::function<void()> on_lines = {});
    // `on_lines` is not running, and is not called again, once this returns.
    ~LogWatch();
    LogWatch(const LogWatch&) = delete;
    LogWatch& operator=(const LogWatch&) = delete;

    // The lines since the last call, each with its newline; from any thread. A warning at their
    // end says how many were dropped.
    [[nodiscard]] std::string take();

    // The logger's side.
    [[nodiscard]] static bool any_wants(LogLevel level);
    static void tell_all(const LogLine& line);

private:
    static void note_lowest_level();

    const LogLevel level_;
    const bool json_;
    const std::function<void()> on_lines_;
    std::string lines_;  // guarded by the lock of all watches, as the next one
    std::size_t dropped_{};
};

}  // namespace drover::agent
