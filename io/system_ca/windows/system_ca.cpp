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

std::string trusted_root_of(PCCERT_CONTEXT leaf, HCERTSTORE others) {
    std::string usage = szOID_PKIX_KP_SERVER_AUTH;
    char* usages = usage.data();
    CERT_CHAIN_PARA wanted{};
    wanted.cbSize = sizeof wanted;
    wanted.RequestedUsage.Usage = {1, &usages};
    PCCERT_CHAIN_CONTEXT found = nullptr;
    if (!::CertGetCertificateChain(nullptr, leaf, nullptr, others, &wanted, 0, nullptr, &found))
        return {};
    const CERT_SIMPLE_CHAIN& chain = *found->rgpChain[0];
    const CERT_CONTEXT& root = *chain.rgpElement[chain.cElement - 1]->pCertContext;
    std::string der;
    if (found->TrustStatus.dwErrorStatus == CERT_TRUST_NO_ERROR)
        der.assign(reinterpret_cast<char*>(root.pbCertEncoded), root.cbCertEncoded);
    ::CertFreeCertificateChain(found);
    return der;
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

const bool fetches_root_certificates = true;

std::string system_root_of(const std::vector<std::string>& chain) {
    const HCERTSTORE store = ::CertOpenStore(sz_CERT_STORE_PROV_MEMORY, 0, 0, 0, nullptr);
    if (store == nullptr) return {};
    PCCERT_CONTEXT leaf = nullptr;
    for (const std::string& der : chain) {
        ::CertAddEncodedCertificateToStore(store, X509_ASN_ENCODING,
                                           reinterpret_cast<const BYTE*>(der.data()),
                                           static_cast<DWORD>(der.size()), CERT_STORE_ADD_ALWAYS,
                                           &der == chain.data() ? &leaf : nullptr);
    }
    std::string root = leaf != nullptr ? trusted_root_of(leaf, store) : "";
    ::CertFreeCertificateContext(leaf);
    ::CertCloseStore(store, 0);
    return root;
}

}  // namespace drover::io
