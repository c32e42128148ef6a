// Joins the system's search for a root with OpenSSL's verification, which still checks the whole
// chain and the server's name. See system_ca.hpp.
#include <openssl/ssl.h>

#include <algorithm>

#include "io/system_ca/system_ca.hpp"

namespace drover::io {
namespace {

std::string der_of(const X509* certificate) {
    std::string der(static_cast<std::size_t>(std::max(::i2d_X509(certificate, nullptr), 0)), '\0');
    auto* bytes = reinterpret_cast<unsigned char*>(der.data());
    if (!der.empty()) ::i2d_X509(certificate, &bytes);
    return der;
}

int verify_with_fetched_root(X509_STORE_CTX* check, void* /*unused*/) {
    std::vector<std::string> chain{der_of(::X509_STORE_CTX_get0_cert(check))};
    const auto* const sent =
        reinterpret_cast<OPENSSL_STACK*>(::X509_STORE_CTX_get0_untrusted(check));
    for (int i = 0; i < ::OPENSSL_sk_num(sent); ++i)
        chain.push_back(der_of(static_cast<X509*>(::OPENSSL_sk_value(sent, i))));
    if (const std::string der = system_root_of(chain); !der.empty()) {
        const auto* bytes = reinterpret_cast<const unsigned char*>(der.data());
        X509* const root = ::d2i_X509(nullptr, &bytes, static_cast<long>(der.size()));
        ::X509_STORE_add_cert(::X509_STORE_CTX_get0_store(check), root);
        ::X509_free(root);
    }
    return ::X509_verify_cert(check) > 0 ? 1 : 0;
}

}  // namespace

void trust_fetched_roots(ssl_ctx_st* context) {
    ::SSL_CTX_set_cert_verify_callback(context, verify_with_fetched_root, nullptr);
}

}  // namespace drover::io
