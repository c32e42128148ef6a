// Provides RAII wrappers and PEM helpers for OpenSSL.
#pragma once

#include <openssl/bio.h>
#include <openssl/evp.h>
#include <openssl/ssl.h>
#include <openssl/x509.h>

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "io/tls/certificate.hpp"

namespace drover::io::openssl {

template <auto free>
struct Free {
    template <class T>
    void operator()(T* one) const {
        free(one);
    }
};
using BioPtr = std::unique_ptr<BIO, Free<::BIO_free>>;
using KeyPtr = std::unique_ptr<EVP_PKEY, Free<::EVP_PKEY_free>>;
using X509Ptr = std::unique_ptr<X509, Free<::X509_free>>;

// Returns a read-only BIO over `text`, which must outlive the BIO.
[[nodiscard]] BioPtr reader_of(std::string_view text);
// Returns the contents of a memory BIO.
[[nodiscard]] std::string text_in(BIO* memory);

// Returns the certificates in a PEM text, in order. Other PEM blocks are skipped.
[[nodiscard]] std::vector<X509Ptr> certificates_in(std::string_view pem);
// Returns null if the text holds no private key, or only a password-protected one.
[[nodiscard]] KeyPtr key_in(std::string_view pem);
[[nodiscard]] Certificate described(const X509* certificate);

// Returns OpenSSL's message for the last error, and clears its error queue.
[[nodiscard]] std::string take_reason();

}  // namespace drover::io::openssl
