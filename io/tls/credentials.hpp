// Who this agent is to others, and whom it believes: certificate, key and authorities, read from
// files and read again while connections go on.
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
    // Whose signature makes a certificate good. Neither: that of whom the system trusts.
    std::string ca_file{};
    std::string ca_path{};  // a folder of such files
    std::string
        certificate{};  // our own; none: others learn nothing of us, which only who dials may
    std::string key{};
};

struct TlsRules {
    enum class Version : std::uint8_t { tls12, tls13 };
    Version oldest{Version::tls12};
    // Of TLS 1.2, by their registered names, best first; empty: those that the system thinks good.
    std::vector<std::string> cipher_suites{};
    bool prefers_own_order{};  // of suites, to that of who dials
};

class Credentials {
public:
    // Errors name the file and say what to do about it.
    [[nodiscard]] static Result<std::shared_ptr<Credentials>> load(CredentialFiles files,
                                                                   TlsRules rules = {});
    // For connections from now on; after an error everything stays as it was. Any thread.
    [[nodiscard]] Result<void> reload();

    // Our own certificate first, and then the authorities.
    [[nodiscard]] std::vector<Certificate> certificates() const;
    // For the sockets of this folder.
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
