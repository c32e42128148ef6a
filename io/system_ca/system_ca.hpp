// Where this machine keeps the CA certificates that it trusts.
#pragma once

#include <string>
#include <vector>

struct ssl_ctx_st;

namespace drover::io {

// Returns the PEM file in SSL_CERT_FILE if it is readable, or else the distribution's, or null.
[[nodiscard]] const char* system_ca_file();
// Returns SSL_CERT_DIR or the usual directory, or null. Its files are named by hash.
[[nodiscard]] const char* system_ca_directory();
// Returns the root certificates of Windows' store in DER. Other systems have none.
[[nodiscard]] std::vector<std::string> system_ca_store();

// Windows downloads most root certificates when it first verifies a chain that needs them.
extern const bool fetches_root_certificates;
// Has the system verify a server's chain, leaf first. Returns its root, or an empty string.
[[nodiscard]] std::string system_root_of(const std::vector<std::string>& chain);
// Makes the context also trust the root that the system finds for a server.
void trust_fetched_roots(ssl_ctx_st* context);

}  // namespace drover::io
