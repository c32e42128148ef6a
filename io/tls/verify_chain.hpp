// Whether others who believe the same CAs would accept our certificate. credentials.cpp has it.
#pragma once

#include <string>

#include "io/tls/credentials.hpp"

namespace drover::io {

// OpenSSL's reason; empty where a chain leads to one of the CAs. Times and revocation do not count.
[[nodiscard]] std::string own_chain_trouble(const Credentials& credentials);

}  // namespace drover::io
