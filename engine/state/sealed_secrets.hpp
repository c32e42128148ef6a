// Definitions, shared by the engine and the server's host, for data encrypted with a root key:
// variables and the secrets of auth methods.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/result.hpp"
#include "engine/schema/acl.pb.h"
#include "engine/state/features.hpp"

namespace drover::state {

[[nodiscard]] inline std::vector<const schema::SealedSecret*> sealed_secrets_of(
    const schema::AclAuthMethod& method) {
    const schema::AclAuthMethodConfig& config = method.config();
    std::vector<const schema::SealedSecret*> found;
    if (config.has_sealed_client_secret()) found.push_back(&config.sealed_client_secret());
    if (config.has_sealed_pem_key()) found.push_back(&config.sealed_pem_key());
    return found;
}

[[nodiscard]] inline bool has_secret_sealed_by(const schema::AclAuthMethod& method,
                                               const std::string& key_id) {
    return std::ranges::count(sealed_secrets_of(method), key_id, &schema::SealedSecret::key_id) !=
           0;
}

// A write encrypted with an outdated key is rejected with Errc::overloaded and a message that ends
// with this text. The write had no effect, so the host encrypts it again and retries.
inline constexpr std::string_view seal_again_text = "; write it again";

[[nodiscard]] inline bool asks_to_seal_again(std::uint32_t code, std::string_view message) {
    return code == static_cast<std::uint32_t>(Errc::overloaded) &&
           message.ends_with(seal_again_text);
}

}  // namespace drover::state
