// Checks whether every server has the same key file as this server. A server without the file could
// not use a root key that the file wraps.
#pragma once

#include <mutex>
#include <string>

#include "agent/config/blocks/key_protection.hpp"
#include "agent/server/keyring/blocking_requests.hpp"

namespace drover::agent::secrets {

struct KeyFileReport {
    // Names each server that lacks the file or could not be checked. Empty if all servers have it.
    std::string problems;
    bool is_lacking{};  // a server reported that it has no key file, or a different one
};

// Thread-safe.
class KeyFileSurvey {
public:
    KeyFileSurvey(BlockingRequests& requests, const KeyProtection& protection)
        : requests_{requests}, protection_{protection} {}

    // Blocks until all servers have responded. A slow survey that found problems is cached for a
    // few seconds, so that a server which is down does not delay every write.
    [[nodiscard]] Result<KeyFileReport> run();

private:
    [[nodiscard]] Result<KeyFileReport> ask_servers();

    BlockingRequests& requests_;
    const KeyProtection& protection_;
    std::mutex mutex_;  // guards the members below
    KeyFileReport last_;
    Instant reuse_until_{};
};

}  // namespace drover::agent::secrets
