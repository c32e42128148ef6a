// Where this machine keeps the CA certificates that it trusts.
#pragma once

#include <string>
#include <vector>

namespace drover::io {

// Returns the PEM file in SSL_CERT_FILE if it is readable, or else the distribution's, or null.
[[nodiscard]] const char* system_ca_file();
// Returns SSL_CERT_DIR or the usual directory, or null. Its files are named by hash.
[[nodiscard]] const char* system_ca_directory();
// Returns the root certificates of Windows' store in DER. Other systems have none.
[[nodiscard]] std::vector<std::string> system_ca_store();

}  // namespace drover::io
