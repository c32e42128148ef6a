// The cryptography that functions of job files ask for: bcrypt() and rsadecrypt().
#pragma once

#include <string>

#include "tl/expected.hpp"

namespace drover::agent {

// In the usual form, as "$2a$10$...", with a salt of its own each time.
[[nodiscard]] tl::expected<std::string, std::string> hash_password(const std::string& password,
                                                                   int cost);

// What was encrypted for the key with PKCS #1 v1.5 padding. The key is in PEM form.
[[nodiscard]] tl::expected<std::string, std::string> decrypt_rsa(const std::string& encrypted,
                                                                 const std::string& private_key);

}  // namespace drover::agent
