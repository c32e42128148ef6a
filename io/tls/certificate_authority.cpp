#include "io/tls/certificate_authority.hpp"

#include <openssl/pem.h>
#include <openssl/rand.h>
#include <openssl/x509v3.h>

#include <array>
#include <utility>

#include "io/net/ip.hpp"
#include "io/tls/openssl.hpp"

namespace drover::io {
namespace {

using openssl::BioPtr;
using openssl::KeyPtr;
using openssl::X509Ptr;

constexpr std::size_t serial_size = 16;
constexpr std::chrono::minutes clock_skew{1};  // certificates are backdated by this much

tl::unexpected<Error> failed(const std::string& doing) {
    return fail(Errc::internal, "error " + doing + ": " + openssl::take_reason());
}

std::string pem_of(X509* certificate) {
    const BioPtr memory{::BIO_new(::BIO_s_mem())};
    ::PEM_write_bio_X509(memory.get(), certificate);
    return openssl::text_in(memory.get());
}

std::string pem_of(EVP_PKEY* key) {
    const BioPtr memory{::BIO_new(::BIO_s_mem())};
    ::PEM_write_bio_PrivateKey(memory.get(), key, nullptr, nullptr, 0, nullptr, nullptr);
    return openssl::text_in(memory.get());
}

bool set_subject(X509* certificate, const Subject& subject) {
    X509_NAME* const name = ::X509_get_subject_name(certificate);
    const std::array<std::pair<const char*, const std::string*>, 8> parts{
        {{"C", &subject.country},
         {"ST", &subject.province},
         {"L", &subject.locality},
         {"street", &subject.street_address},
         {"postalCode", &subject.postal_code},
         {"O", &subject.organization},
         {"OU", &subject.organizational_unit},
         {"CN", &subject.common_name}}};
    for (const auto& [field, text] : parts) {
        if (text->empty()) continue;
        const auto* const bytes = reinterpret_cast<const unsigned char*>(text->data());
        if (::X509_NAME_add_entry_by_txt(name, field, MBSTRING_UTF8, bytes,
                                         static_cast<int>(text->size()), -1, 0) != 1)
            return false;
    }
    return true;
}

X509Ptr begin(const Subject& subject, EVP_PKEY* key, WallTime now, std::chrono::days valid) {
    X509Ptr made{::X509_new()};
    std::array<unsigned char, serial_size> serial{};
    if (!made || ::RAND_bytes(serial.data(), serial.size()) != 1) return nullptr;
    serial.front() &= 0x7fU;  // a serial number must be positive
    BIGNUM* const number = ::BN_bin2bn(serial.data(), serial.size(), nullptr);
    ::BN_to_ASN1_INTEGER(number, ::X509_get_serialNumber(made.get()));
    ::BN_free(number);
    std::time_t since =
        std::chrono::duration_cast<std::chrono::seconds>(Duration{now.value()} - clock_skew)
            .count();
    ::X509_set_version(made.get(), X509_VERSION_3);
    ::X509_time_adj_ex(::X509_getm_notBefore(made.get()), 0, 0, &since);
    ::X509_time_adj_ex(::X509_getm_notAfter(made.get()), static_cast<int>(valid.count()), 0,
                       &since);
    ::X509_set_pubkey(made.get(), key);
    return set_subject(made.get(), subject) ? std::move(made) : nullptr;
}

bool extend(X509* certificate, X509* issuer, int what, const std::string& value) {
    X509V3_CTX context;
    ::X509V3_set_ctx(&context, issuer, certificate, nullptr, nullptr, 0);
    X509_EXTENSION* const made = ::X509V3_EXT_nconf_nid(nullptr, &context, what, value.c_str());
    if (made == nullptr) return false;
    const bool added = ::X509_add_ext(certificate, made, -1) == 1;
    ::X509_EXTENSION_free(made);
    return added;
}

// Adds the subject alternative names. They are user input, so they are added as raw values and
// never pass through OpenSSL's configuration syntax.
Result<void> add_alt_names(X509* certificate, const CertificateSpec& spec) {
    const std::unique_ptr<GENERAL_NAMES, openssl::Free<::GENERAL_NAMES_free>> names{
        sk_GENERAL_NAME_new_null()};
    const auto add = [&](int type, ASN1_STRING* value, const void* bytes, std::size_t size) {
        ::ASN1_STRING_set(value, bytes, static_cast<int>(size));
        GENERAL_NAME* const name = ::GENERAL_NAME_new();
        ::GENERAL_NAME_set0_value(name, type, value);
        sk_GENERAL_NAME_push(names.get(), name);
    };
    for (const auto& one : spec.dns_names) {
        const bool is_usable = !one.empty() && one.find_first_of(" \t\r\n,/:") == std::string::npos;
        if (!is_usable)
            return fail(Errc::invalid_argument, "\"" + one + "\" is not a valid DNS name");
        add(GEN_DNS, ::ASN1_IA5STRING_new(), one.data(), one.size());
    }
    for (const auto& one : spec.addresses) {
        const auto ip = Ip::parse(one);
        if (!ip) return fail(Errc::invalid_argument, "\"" + one + "\" is not a valid IP address");
        add(GEN_IPADD, ::ASN1_OCTET_STRING_new(), ip->bytes.data(), ip->v6 ? 16 : 4);
    }
    if (::X509_add1_ext_i2d(certificate, NID_subject_alt_name, names.get(), 0, 0) != 1)
        return failed("adding subject alternative names to a certificate");
    return {};
}

}  // namespace

Result<KeyPair> make_authority(const AuthoritySpec& spec, WallTime now) {
    const KeyPtr key{::EVP_EC_gen("P-256")};
    if (!key) return failed("making a key");
    const X509Ptr made = begin(spec.subject, key.get(), now, spec.valid);
    if (!made) return failed("making a CA");
    ::X509_set_issuer_name(made.get(), ::X509_get_subject_name(made.get()));
    bool extended = extend(made.get(), made.get(), NID_basic_constraints, "critical,CA:TRUE") &&
                    extend(made.get(), made.get(), NID_key_usage,
                           "critical,keyCertSign,cRLSign,digitalSignature") &&
                    extend(made.get(), made.get(), NID_subject_key_identifier, "hash") &&
                    extend(made.get(), made.get(), NID_authority_key_identifier, "keyid:always");
    std::string domains;
    for (const auto& one : spec.domains) {
        if (one.find_first_of(" ,;:\n") != std::string::npos)
            return fail(Errc::invalid_argument, "\"" + one + "\" is not a valid domain");
        domains += (domains.empty() ? "critical,permitted;DNS:" : ",permitted;DNS:") + one;
    }
    if (!domains.empty())
        extended = extended && extend(made.get(), made.get(), NID_name_constraints, domains);
    if (!extended || ::X509_sign(made.get(), key.get(), ::EVP_sha256()) == 0)
        return failed("making a CA");
    return KeyPair{pem_of(made.get()), pem_of(key.get())};
}

std::vector<std::string> permitted_domains(const std::string& pem) {
    const auto certificates = openssl::certificates_in(pem);
    if (certificates.empty()) return {};
    const std::unique_ptr<NAME_CONSTRAINTS, openssl::Free<::NAME_CONSTRAINTS_free>> limits{
        static_cast<NAME_CONSTRAINTS*>(::X509_get_ext_d2i(certificates.front().get(),
                                                          NID_name_constraints, nullptr, nullptr))};
    std::vector<std::string> domains;
    for (int i = 0; limits && i < sk_GENERAL_SUBTREE_num(limits->permittedSubtrees); ++i) {
        const GENERAL_NAME* const name =
            sk_GENERAL_SUBTREE_value(limits->permittedSubtrees, i)->base;
        if (name->type != GEN_DNS) continue;
        domains.emplace_back(
            reinterpret_cast<const char*>(::ASN1_STRING_get0_data(name->d.dNSName)),
            static_cast<std::size_t>(::ASN1_STRING_length(name->d.dNSName)));
    }
    return domains;
}

Result<KeyPair> sign_certificate(const KeyPair& authority, const CertificateSpec& spec,
                                 WallTime now) {
    const auto issuers = openssl::certificates_in(authority.certificate);
    if (issuers.empty()) return fail(Errc::invalid_argument, "the CA's file holds no certificate");
    X509* const issuer = issuers.front().get();
    const KeyPtr issuer_key = openssl::key_in(authority.key);
    if (!issuer_key) return fail(Errc::invalid_argument, "the CA's key file holds no private key");
    if (::X509_check_private_key(issuer, issuer_key.get()) != 1) {
        (void)openssl::take_reason();
        return fail(Errc::invalid_argument, "the key does not match the CA's certificate");
    }
    const KeyPtr key{::EVP_EC_gen("P-256")};
    if (!key) return failed("making a key");
    const X509Ptr made = begin({.common_name = spec.common_name}, key.get(), now, spec.valid);
    if (!made) return failed("making a certificate");
    ::X509_set_issuer_name(made.get(), ::X509_get_subject_name(issuer));
    const bool extended =
        extend(made.get(), issuer, NID_basic_constraints, "critical,CA:FALSE") &&
        extend(made.get(), issuer, NID_key_usage, "critical,digitalSignature,keyEncipherment") &&
        extend(made.get(), issuer, NID_ext_key_usage,
               spec.for_listening ? "serverAuth,clientAuth" : "clientAuth") &&
        extend(made.get(), issuer, NID_subject_key_identifier, "hash") &&
        extend(made.get(), issuer, NID_authority_key_identifier, "keyid");
    if (!extended) return failed("making a certificate");
    if (auto named = add_alt_names(made.get(), spec); !named) return tl::unexpected{named.error()};
    // Ed25519 and Ed448 signatures take no separate digest.
    const int kind = ::EVP_PKEY_get_base_id(issuer_key.get());
    const bool is_edwards = kind == EVP_PKEY_ED25519 || kind == EVP_PKEY_ED448;
    if (::X509_sign(made.get(), issuer_key.get(), is_edwards ? nullptr : ::EVP_sha256()) == 0)
        return failed("signing a certificate");
    return KeyPair{pem_of(made.get()), pem_of(key.get())};
}

}  // namespace drover::io
