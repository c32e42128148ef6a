#include "io/system_ca/system_ca.hpp"

#include <unistd.h>

#include <cstdlib>
#include <initializer_list>

namespace drover::io {

const char* system_ca_file() {
    const std::initializer_list<const char*> candidates{
        std::getenv("SSL_CERT_FILE"),
        "/etc/ssl/certs/ca-certificates.crt",                 // Debian, Ubuntu, Arch
        "/etc/pki/tls/certs/ca-bundle.crt",                   // RHEL, Amazon Linux
        "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",  // Fedora
        "/etc/ssl/ca-bundle.pem",                             // SUSE
        "/etc/ssl/cert.pem"};
    for (const char* const path : candidates) {
        if (path != nullptr && ::access(path, R_OK) == 0) return path;
    }
    return nullptr;
}

const char* system_ca_directory() {
    const char* const configured = std::getenv("SSL_CERT_DIR");
    return configured != nullptr && *configured != '\0' ? configured : "/etc/ssl/certs";
}

std::vector<std::string> system_ca_store() { return {}; }

const bool fetches_root_certificates = false;

std::string system_root_of(const std::vector<std::string>& /*chain*/) { return {}; }

}  // namespace drover::io
