// Checks whether peers that trust the same CAs would accept our certificate. The implementation is
// in credentials.cpp.
#pragma once

#include <string>

#include "io/tls/credentials.hpp"

namespace drover::io {

// Returns an empty string if our certificate chains to a trusted CA, and OpenSSL's reason
// otherwise. Validity periods and revocation are ignored.
[[nodiscard]] std::string verify_own_chain(const Credentials& credentials);

}  // namespace drover::io
