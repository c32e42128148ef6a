// The keys that encrypt the traffic between the servers' serf ports. The primary key encrypts and
// every key decrypts, so a key can be replaced one server at a time. The keys are stored in a file
// as a JSON list of base64 strings, with the primary key first.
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

// Returns a new 32-byte key in base64.
[[nodiscard]] std::string generate_gossip_key();

// Thread-safe.
class GossipKeyring {
public:
    // Loads the keyring file, or creates it from `first_key` if it does not exist. Returns null if
    // there is no file and `first_key` is empty.
    [[nodiscard]] static Result<std::shared_ptr<GossipKeyring>> open(std::filesystem::path file,
                                                                     const std::string& first_key);

    // Encrypts with AES-GCM. `purpose` is authenticated but not sent, so one kind of message cannot
    // be passed off as another.
    [[nodiscard]] std::string seal(std::string_view plain, std::string_view purpose) const;
    // Returns nullopt if no key decrypts the message, or if the message was modified.
    [[nodiscard]] std::optional<std::string> unseal(std::string_view sealed,
                                                    std::string_view purpose) const;

    struct Contents {
        std::vector<std::string> keys;  // in base64, the primary key first
        std::string challenge;          // random; regenerated on each change and each start
    };
    [[nodiscard]] Contents contents() const;
    // Applies the change and makes it durable. `challenge` must be the current one, which prevents
    // the replay of a recorded request.
    [[nodiscard]] Result<void> change(const GossipKeyRequest& key_request,
                                      const std::string& challenge);

private:
    GossipKeyring(std::filesystem::path file, std::vector<std::string> keys);

    const std::filesystem::path file_;
    mutable std::mutex mutex_;
    std::vector<std::string> keys_;  // as bytes; never empty
    std::string challenge_;
};

}  // namespace drover::agent
