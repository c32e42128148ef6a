// Finds out whether every server has this server's key file. A server without it could not use a
// root key that the file wraps.
#pragma once

#include <mutex>
#include <string>

#include "agent/server/keyring/blocking_requests.hpp"

namespace drover::agent::secrets {

struct KeyFileReport {
    std::string obstacles;  // names each server that lacks the file, or may; empty if none does
    bool is_lacking{};      // some server has answered that it has no file, or another one
};

// Any thread may use it.
class KeyFileSurvey {
public:
    KeyFileSurvey(Inquiries& inquiries, const std::string& key_file)
        : inquiries_{inquiries}, key_file_{key_file} {}

    // Waits for the servers. A slow survey with obstacles is reused for a while, so that a server
    // which is down does not delay every write.
    [[nodiscard]] Result<KeyFileReport> run();

private:
    [[nodiscard]] Result<KeyFileReport> ask_servers();

    Inquiries& inquiries_;
    const std::string& key_file_;
    std::mutex mutex_;  // guards what follows
    KeyFileReport last_;
    Instant reuse_until_{};
};

}  // namespace drover::agent::secrets
