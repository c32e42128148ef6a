#include "agent/server/keyring/volume_secrets.hpp"

namespace drover::agent::secrets {
namespace {

// The associated data for AES-GCM is part of the stored format. That of all other secrets has a
// zero byte after the key's ID.
std::string volume_context(const schema::SealedSecret& secret) {
    return secret.key_id() + "csi-volume";
}

state::Decrypt decryption_by(const KeySet& keys) {
    return [&keys](const schema::SealedSecret& secret) -> Result<std::string> {
        const auto key = keys.find(secret.key_id());
        if (!key) return tl::unexpected{key.error()};
        const auto plain =
            decrypt_bytes((*key)->encryption, secret.sealed(), volume_context(secret));
        if (!plain) return tl::unexpected{plain.error()};
        return std::string{plain->reveal()};
    };
}

}  // namespace

Result<void> seal_secrets(const KeySet& keys, schema::CsiVolume& volume) {
    const auto key = keys.active();
    if (!key) return tl::unexpected{key.error()};
    state::seal_volume(volume, [&](std::string plain) {
        schema::SealedSecret secret;
        secret.set_key_id(keys.active_id);
        secret.set_sealed(encrypt_bytes((*key)->encryption, SecretBytes::take(plain).reveal(),
                                        volume_context(secret)));
        return secret;
    });
    return {};
}

Result<void> open_secrets(const KeySet& keys, schema::CsiVolume& volume) {
    return state::open_volume(volume, decryption_by(keys));
}

Result<void> open_secrets(const KeySet& keys, schema::CsiWork& work) {
    return state::open_work(work, decryption_by(keys));
}

}  // namespace drover::agent::secrets
