// OpenSSL's objects with owners, for the files of this folder that deal with certificates.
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

// To read from; it refers to the text.
[[nodiscard]] BioPtr reader_of(std::string_view text);
// What was written to a memory BIO.
[[nodiscard]] std::string text_in(BIO* memory);

// What the text holds of them, in order; what is no certificate is passed over.
[[nodiscard]] std::vector<X509Ptr> certificates_in(std::string_view pem);
// Null where there is none, also where a password protects it: nobody could be asked for that.
[[nodiscard]] KeyPtr key_in(std::string_view pem);
[[nodiscard]] Certificate described(const X509* certificate);

// Why the last call failed, in OpenSSL's words; its list of errors is empty afterwards.
[[nodiscard]] std::string take_reason();

}  // namespace drover::io::openssl
