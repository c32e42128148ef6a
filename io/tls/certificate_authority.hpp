// Makes certificates and their keys: for a cluster that has no CA yet, and for tests.
#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "engine/base/result.hpp"
#include "engine/base/time.hpp"

namespace drover::io {

// A certificate and its private key, as PEM.
struct KeyPair {
    std::string certificate{};
    std::string key{};
};

struct Subject {
    std::string common_name{};
    std::string country{}, province{}, locality{}, street_address{}, postal_code{};
    std::string organization{}, organizational_unit{};
};

struct AuthorityWish {
    Subject subject{};
    std::chrono::days valid{1825};
    // It signs for these domains alone; empty: for any.
    std::vector<std::string> domains{};
};
[[nodiscard]] Result<KeyPair> make_authority(const AuthorityWish& wish, WallTime now);
// The domains to which the first certificate of a PEM text is limited; empty: it signs for any.
[[nodiscard]] std::vector<std::string> permitted_domains(const std::string& pem);

struct CertificateWish {
    std::string common_name{};
    std::vector<std::string> dns_names{};
    std::vector<std::string> addresses{};  // IP
    std::chrono::days valid{365};
    bool for_listening = true;  // else its owner only dials
};
// Errors name what cannot be used.
[[nodiscard]] Result<KeyPair> sign_certificate(const KeyPair& authority,
                                               const CertificateWish& wish, WallTime now);

}  // namespace drover::io
