// Implements the job file functions bcrypt() and rsadecrypt().
#pragma once

#include <string>

#include "tl/expected.hpp"

namespace drover::agent {

// Returns a bcrypt hash such as "$2a$10$...". Each call uses a new random salt.
[[nodiscard]] tl::expected<std::string, std::string> hash_password(const std::string& password,
                                                                   int cost);

// Decrypts RSA ciphertext with PKCS #1 v1.5 padding. The private key is in PEM format.
[[nodiscard]] tl::expected<std::string, std::string> decrypt_rsa(const std::string& encrypted,
                                                                 const std::string& private_key);

}  // namespace drover::agent
