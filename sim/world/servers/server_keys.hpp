// Hosts the engine's KeyRotator on one simulated server, in place of the agent's keyring. Nothing
// is encrypted: a key's material says whether the key file wraps it, and a sealed variable is the
// id of its key followed by its content.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/control/keys/key_rotator.hpp"
#include "engine/server/boundary.hpp"

namespace drover::sim {

class World;

inline constexpr std::string_view plain_material = "plain";
inline constexpr std::string_view wrapped_material = "wrapped";

class ServerKeys {
public:
    explicit ServerKeys(std::uint32_t server) : server_{server} {}

    // The rotator runs only if the scenario writes variables, and only with this build's engine.
    void start(World& world);
    void stop() { rotator_.reset(); }
    // Call this after each step of the server.
    void step(World& world) {
        if (rotator_) step_rotator(world);
    }
    // The server has the file from its next start on. Returns false if it was configured already.
    bool add_key_file();

    [[nodiscard]] bool has_key_file() const { return has_key_file_; }
    [[nodiscard]] bool has_rotator() const { return rotator_.has_value(); }
    [[nodiscard]] bool can_unwrap(const schema::RootKey& key) const {
        return has_key_file_ || key.material() != wrapped_material;
    }
    // The active key as of the last reload, which may be outdated.
    [[nodiscard]] const std::optional<schema::RootKey>& active_key() const { return active_key_; }

private:
    void step_rotator(World& world);
    void carry_out(World& world, const std::vector<control::KeyEffect>& effects);
    void work(World& world, const control::KeyWork& work);
    void reload(const World& world);
    [[nodiscard]] Result<void> survey(const World& world) const;
    [[nodiscard]] Result<void> prepare(World& world, control::KeyWork::Kind kind,
                                       schema::Request& request);
    void finish(World& world, control::KeyWork::Kind kind, const Result<void>& outcome);

    std::uint32_t server_;
    std::optional<control::KeyRotator> rotator_;
    std::optional<schema::RootKey> active_key_;
    std::optional<Instant> wake_at_;
    bool is_key_file_configured_{};
    bool has_key_file_{};
    std::uint64_t works_{};
};

// Decrypts the CSI work in a response to a node.
[[nodiscard]] server::ResponsePtr with_volume_secrets(server::ResponsePtr response);

}  // namespace drover::sim
