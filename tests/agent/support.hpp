// Small helpers that the in-process tests and the end-to-end tests share.
#pragma once

#include <poll.h>

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <string>

namespace drover::agent::cluster {

using Clock = std::chrono::steady_clock;

inline bool program_is_sanitized() { return std::getenv("DROVER_PROGRAM_IS_SANITIZED") != nullptr; }

// The timeout of a test's waits, commands and requests. Only a failing test waits this long.
// A sanitized program gets longer, because ThreadSanitizer makes it about ten times slower.
inline const std::chrono::seconds patience{program_is_sanitized() ? 300 : 60};

inline void pause_for(std::chrono::milliseconds time) {
    ::poll(nullptr, 0, static_cast<int>(time.count()));
}

// Polls the condition until it holds. Returns false after the timeout.
template <class Condition>
bool eventually(Condition condition) {
    const auto deadline = Clock::now() + patience;
    for (auto began = Clock::now(); !condition(); began = Clock::now()) {
        if (Clock::now() > deadline) return false;
        // An expensive condition is polled less often, so that the agents get the CPU.
        using std::chrono::milliseconds;
        const auto cost = std::chrono::duration_cast<milliseconds>(Clock::now() - began);
        pause_for(std::clamp(4 * cost, milliseconds{10}, milliseconds{200}));
    }
    return true;
}

inline bool mentions(const std::string& text, const std::string& part) {
    return text.contains(part);
}

}  // namespace drover::agent::cluster
