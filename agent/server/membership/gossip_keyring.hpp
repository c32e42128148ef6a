// The keys that encrypt what servers send to each other's serf port. The primary key encrypts, and
// every key decrypts, so a key can be replaced one server at a time. They are kept in a file: a
// JSON list of base64 texts, the primary key first.
#pragma once

#include <filesystem>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "agent/rpc/gossip_key_requests.hpp"
#include "engine/base/result.hpp"

namespace drover::agent {

// A new key of 32 bytes, in base64.
[[nodiscard]] std::string generate_gossip_key();

// Any thread.
class GossipKeyring {
public:
    // The file counts where it exists; otherwise it is made from `first_key`. The result is null
    // where there is neither.
    [[nodiscard]] static Result<std::shared_ptr<GossipKeyring>> open(std::filesystem::path file,
                                                                     const std::string& first_key);

    // AES-GCM. The `purpose` is authenticated and not sent, so no message passes for another kind.
    [[nodiscard]] std::string seal(std::string_view plain, std::string_view purpose) const;
    // None where no key fits, or the bytes were changed.
    [[nodiscard]] std::optional<std::string> unseal(std::string_view sealed,
                                                    std::string_view purpose) const;

    struct Contents {
        std::vector<std::string> keys;  // in base64, the primary key first
        std::string challenge;          // random, and new after each change and each start
    };
    [[nodiscard]] Contents contents() const;
    // The change is durable when it returns. It needs the present `challenge`, so an order that
    // somebody has recorded cannot be played again.
    [[nodiscard]] Result<void> change(const KeyringOrder& order, const std::string& challenge);

private:
    GossipKeyring(std::filesystem::path file, std::vector<std::string> keys);

    const std::filesystem::path file_;
    mutable std::mutex mutex_;
    std::vector<std::string> keys_;  // as bytes; never empty
    std::string challenge_;
};

}  // namespace drover::agent
