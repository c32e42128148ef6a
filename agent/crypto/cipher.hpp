// AES-256-GCM and the system's entropy, on OpenSSL.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "engine/base/result.hpp"
#include "engine/base/uuid.hpp"

namespace drover::agent::secrets {

constexpr std::size_t cipher_key_size = 32;

// Bytes that cannot be printed or copied by accident, and that are zeroed when they go.
class SecretBytes {
public:
    explicit SecretBytes(std::size_t size) : bytes_(size, 0) {}
    // The source is zeroed.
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
    std::vector<unsigned char> bytes_;  // never grows, so no copy stays behind
};

[[nodiscard]] Uuid random_id();

// A random nonce, the cipher text and the tag. `context` is authenticated and not stored.
[[nodiscard]] std::string encrypt_bytes(const SecretBytes& key, std::string_view plain,
                                        std::string_view context);
// Errc::corrupt for another key, another context or changed bytes.
[[nodiscard]] Result<SecretBytes> decrypt_bytes(const SecretBytes& key, std::string_view encrypted,
                                                std::string_view context);

}  // namespace drover::agent::secrets
