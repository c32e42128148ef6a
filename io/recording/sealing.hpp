// Encrypts a recording to an operator's X25519 key. The file's key comes from an ephemeral key
// exchange and HKDF-SHA256. Each record is sealed with AES-256-GCM, with its number as the nonce.
//
//   header   "DRVREC1\n", the operator's public key, the ephemeral public key
//   record   size u32, its complement u32, ciphertext, tag
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "engine/base/result.hpp"

struct evp_cipher_ctx_st;

namespace drover::io::recording {

inline constexpr std::size_t header_bytes = 72, size_bytes = 8, tag_bytes = 16;
inline constexpr std::size_t record_bytes_max = INT32_MAX - tag_bytes;

struct KeyPair {
    std::string private_pem, public_pem;
};
[[nodiscard]] KeyPair generate_key_pair();

class RecordCipher {
public:
    // Appends the file's header to `out`.
    [[nodiscard]] static Result<RecordCipher> for_writing(std::string_view public_pem,
                                                          std::string& out);
    [[nodiscard]] static Result<RecordCipher> for_reading(std::string_view private_pem,
                                                          std::string_view header);

    // Appends the next record to `out`.
    void seal(std::string_view plain, std::string& out);
    // Decrypts the next record's ciphertext and tag in place. Returns false if they were changed.
    [[nodiscard]] bool open(std::string& record);

private:
    RecordCipher(const std::string& key, bool encrypts);
    void transform(std::string_view from, char* to);

    std::unique_ptr<evp_cipher_ctx_st, void (*)(evp_cipher_ctx_st*)> context_;
    std::uint64_t records_{};
};

}  // namespace drover::io::recording
