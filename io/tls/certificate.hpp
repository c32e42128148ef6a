// Describes an X.509 certificate that was read from a file or presented by a TLS peer.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "engine/base/result.hpp"
#include "engine/base/time.hpp"

namespace drover::io {

struct Certificate {
    std::string name{};    // subject common name
    std::string issuer{};  // issuer common name
    std::string serial{};  // hexadecimal
    std::vector<std::string> dns_names{};
    std::vector<std::string> addresses{};  // IP addresses among the subject alternative names
    // Extended key usages, such as "TLS Web Server Authentication". Empty means any usage.
    std::vector<std::string> uses{};
    WallTime begins{}, ends{};
    bool is_authority{};  // whether this is a CA certificate

    friend bool operator==(const Certificate&, const Certificate&) = default;
};

// Returns all certificates in a PEM text, in order, or an error if there are none.
[[nodiscard]] Result<std::vector<Certificate>> read_certificates(std::string_view pem);

}  // namespace drover::io
