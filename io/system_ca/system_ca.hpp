// Where this machine keeps the CA certificates that it trusts.
#pragma once

namespace drover::io {

// Returns the PEM file in SSL_CERT_FILE if it is readable, or else the distribution's, or null.
[[nodiscard]] const char* system_ca_file();
// Returns SSL_CERT_DIR or the usual directory. Its files are named by hash (`openssl rehash`).
[[nodiscard]] const char* system_ca_directory();

}  // namespace drover::io
