// Generates CAs, certificates and keys, for clusters that have no CA yet and for tests.
#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "engine/base/result.hpp"
#include "engine/base/time.hpp"

namespace drover::io {

// A certificate and its private key, in PEM format.
struct KeyPair {
    std::string certificate{};
    std::string key{};
};

struct Subject {
    std::string common_name{};
    std::string country{}, province{}, locality{}, street_address{}, postal_code{};
    std::string organization{}, organizational_unit{};
};

struct AuthoritySpec {
    Subject subject{};
    std::chrono::days valid{1825};
    // Name constraints: the CA may sign only for these domains. Empty means any domain.
    std::vector<std::string> domains{};
};
[[nodiscard]] Result<KeyPair> make_authority(const AuthoritySpec& spec, WallTime now);
// Returns the domains that the name constraints of the first certificate in `pem` permit. Empty
// means any domain.
[[nodiscard]] std::vector<std::string> permitted_domains(const std::string& pem);

struct CertificateSpec {
    std::string common_name{};
    std::vector<std::string> dns_names{};
    std::vector<std::string> addresses{};  // IP addresses
    std::chrono::days valid{365};
    bool for_listening = true;  // false issues a client-only certificate
};
// Generates a key and a certificate that `authority` signs. An error names the invalid input.
[[nodiscard]] Result<KeyPair> sign_certificate(const KeyPair& authority,
                                               const CertificateSpec& spec, WallTime now);

}  // namespace drover::io
