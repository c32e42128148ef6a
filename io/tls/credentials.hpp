// Loads an agent's TLS certificate, key and trusted CAs from files, and reloads them without
// interrupting open connections.
#pragma once

#include <cstdint>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "engine/base/result.hpp"
#include "io/tls/certificate.hpp"

struct ssl_ctx_st;  // OpenSSL's SSL_CTX

namespace drover::io {

struct CredentialFiles {
    // The trusted CAs. If ca_file and ca_path are both empty, the system's trust store is used.
    std::string ca_file{};
    std::string ca_path{};      // a directory of CA files
    std::string certificate{};  // our certificate; optional for a TLS client
    std::string key{};
};

struct TlsRules {
    enum class Version : std::uint8_t { tls12, tls13 };
    Version oldest{Version::tls12};
    // TLS 1.2 cipher suites by IANA name, in order of preference. Empty means the system default.
    std::vector<std::string> cipher_suites{};
    bool prefers_server_ciphers{};  // the server's cipher suite order overrides the client's
};

class Credentials {
public:
    // An error names the file and the remedy.
    [[nodiscard]] static Result<std::shared_ptr<Credentials>> load(CredentialFiles files,
                                                                   TlsRules rules = {});
    // Re-reads the files for new connections. On error the old credentials stay in use.
    // Thread-safe.
    [[nodiscard]] Result<void> reload();

    // Returns our own certificate, followed by the trusted CAs.
    [[nodiscard]] std::vector<Certificate> certificates() const;
    // Returns the OpenSSL context for TlsSocket.
    [[nodiscard]] std::shared_ptr<ssl_ctx_st> context() const;

private:
    struct Loaded {
        std::shared_ptr<ssl_ctx_st> context;
        std::vector<Certificate> certificates;
    };
    Credentials(CredentialFiles files, TlsRules rules, Loaded loaded);
    [[nodiscard]] static Result<Loaded> read(const CredentialFiles& files, const TlsRules& rules);

    const CredentialFiles files_;
    const TlsRules rules_;
    mutable std::mutex mutex_;
    Loaded loaded_;
};

}  // namespace drover::io
