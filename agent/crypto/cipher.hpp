// AES-GCM and secure random numbers, built on OpenSSL.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/result.hpp"
#include "engine/base/uuid.hpp"

namespace drover::agent::secrets {

constexpr std::size_t cipher_key_size = 32;  // gossip keys may also have 16 or 24 bytes

// A buffer for secrets. It cannot be printed or copied by accident, and is zeroed on destruction.
class SecretBytes {
public:
    explicit SecretBytes(std::size_t size) : bytes_(size, 0) {}
    // Copies `source` and then zeroes it.
    [[nodiscard]] static SecretBytes take(std::string& source);
    [[nodiscard]] static SecretBytes copy_of(std::string_view source);
    [[nodiscard]] static SecretBytes random(std::size_t size);
    SecretBytes(SecretBytes&&) noexcept = default;
    SecretBytes& operator=(SecretBytes&&) = delete;
    ~SecretBytes();

    [[nodiscard]] unsigned char* data() { return bytes_.data(); }
    [[nodiscard]] std::string_view reveal() const {
        return {reinterpret_cast<const char*>(bytes_.data()), bytes_.size()};
    }

private:
    std::vector<unsigned char> bytes_;  // never resized, so no stale copy stays in memory
};

[[nodiscard]] Uuid random_id();
[[nodiscard]] std::uint64_t random_seed();

// Returns a random nonce, the ciphertext and the tag. `context` is authenticated but not stored.
[[nodiscard]] std::string encrypt_bytes(const SecretBytes& key, std::string_view plain,
                                        std::string_view context);
// Fails with Errc::corrupt if the key or the context is wrong, or if the bytes were modified.
[[nodiscard]] Result<SecretBytes> decrypt_bytes(const SecretBytes& key, std::string_view encrypted,
                                                std::string_view context);

}  // namespace drover::agent::secrets
