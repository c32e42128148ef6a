// See io/system_ca/system_ca.hpp. No path is tried by default, because any user may create C:/etc.
#include "io/system_ca/system_ca.hpp"

#include "io/os/windows/win32.hpp"

#include <wincrypt.h>

#include <cstdlib>

namespace drover::io {
namespace {

const char* path_in_variable(const char* name) {
    const char* const value = std::getenv(name);
    return value != nullptr && *value != '\0' ? value : nullptr;
}

}  // namespace

const char* system_ca_file() { return path_in_variable("SSL_CERT_FILE"); }

const char* system_ca_directory() { return path_in_variable("SSL_CERT_DIR"); }

std::vector<std::string> system_ca_store() {
    std::vector<std::string> certificates;
    const HCERTSTORE store = ::CertOpenSystemStoreW(0, L"ROOT");
    if (store == nullptr) return certificates;
    for (PCCERT_CONTEXT one = nullptr;
         (one = ::CertEnumCertificatesInStore(store, one)) != nullptr;)
        certificates.emplace_back(reinterpret_cast<char*>(one->pbCertEncoded), one->cbCertEncoded);
    ::CertCloseStore(store, 0);
    return certificates;
}

}  // namespace drover::io
