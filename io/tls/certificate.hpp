// What a certificate says of its owner: read from a file, or told by the other end of an encrypted
// connection.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "engine/base/result.hpp"
#include "engine/base/time.hpp"

namespace drover::io {

struct Certificate {
    std::string name{};    // the common name of its owner
    std::string issuer{};  // the common name of who signed it
    std::string serial{};  // hexadecimal
    std::vector<std::string> dns_names{};
    std::vector<std::string> addresses{};  // IP
    std::vector<std::string> uses{};       // such as "TLS Web Server Authentication"; empty: any
    WallTime begins{}, ends{};
    bool is_authority{};  // it may sign others

    friend bool operator==(const Certificate&, const Certificate&) = default;
};

// Every certificate of a PEM text, in order. None at all is an error.
[[nodiscard]] Result<std::vector<Certificate>> read_certificates(std::string_view pem);

}  // namespace drover::io
