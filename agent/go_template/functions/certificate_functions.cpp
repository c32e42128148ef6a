// Sprig's functions that generate private keys and certificates. Each call generates new ones.
#include <openssl/core_names.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>

#include <exception>
#include <memory>

#include "agent/go_template/budget.hpp"
#include "agent/go_template/conversions.hpp"
#include "agent/go_template/fields.hpp"
#include "agent/go_template/functions/groups.hpp"
#include "agent/go_template/times.hpp"
#include "engine/base/base64.hpp"
#include "io/tls/openssl.hpp"

namespace drover::agent::go_template {
namespace {

using io::openssl::BioPtr;
using io::openssl::KeyPtr;
using io::openssl::X509Ptr;
using schema::JsonValue;

void check_openssl(bool is_done, const char* what) {
    if (!is_done) refuse(std::string{what} + " cannot be made: " + io::openssl::take_reason());
}

// OpenSSL's progress callback. Key generation takes an unbounded time, so this checks the budget's
// clock. The exception is stored and rethrown later, because it must not unwind through OpenSSL.
int goes_on_searching(EVP_PKEY_CTX* context) {
    try {
        check_clock();
        return 1;
    } catch (const Problem&) {
        *static_cast<std::exception_ptr*>(::EVP_PKEY_CTX_get_app_data(context)) =
            std::current_exception();
        return 0;
    }
}

// Generates a key. With `is_parameters`, generates the domain parameters for a DSA key instead.
KeyPtr generated(EVP_PKEY_CTX* made, bool is_parameters, const OSSL_PARAM& setting) {
    const std::unique_ptr<EVP_PKEY_CTX, io::openssl::Free<::EVP_PKEY_CTX_free>> context{made};
    const std::array<OSSL_PARAM, 2> settings{setting, ::OSSL_PARAM_construct_end()};
    check_openssl(
        made != nullptr &&
            (is_parameters ? ::EVP_PKEY_paramgen_init(made) : ::EVP_PKEY_keygen_init(made)) == 1 &&
            ::EVP_PKEY_CTX_set_params(made, settings.data()) == 1,
        "the key");
    std::exception_ptr stopped;
    ::EVP_PKEY_CTX_set_app_data(made, &stopped);
    ::EVP_PKEY_CTX_set_cb(made, goes_on_searching);
    EVP_PKEY* key = nullptr;
    const bool is_done = ::EVP_PKEY_generate(made, &key) == 1;
    KeyPtr owned{key};
    if (stopped) {
        (void)io::openssl::take_reason();
        std::rethrow_exception(stopped);
    }
    check_openssl(is_done, "the key");
    return owned;
}

KeyPtr new_key(const std::string& type, std::size_t rsa_bits) {
    const auto context = [](const char* name) {
        return ::EVP_PKEY_CTX_new_from_name(nullptr, name, nullptr);
    };
    const OSSL_PARAM none = ::OSSL_PARAM_construct_end();
    if (type == "rsa" || type.empty()) {
        spend_steps(rsa_bits > 2048 ? 2'000'000 : 300'000);
        return generated(context("RSA"), false,
                         ::OSSL_PARAM_construct_size_t(OSSL_PKEY_PARAM_RSA_BITS, &rsa_bits));
    }
    if (type == "dsa") {
        spend_steps(2'000'000);
        std::size_t subgroup_bits = 256;  // for the default group size of 2048 bits
        const KeyPtr group =
            generated(context("DSA"), true,
                      ::OSSL_PARAM_construct_size_t(OSSL_PKEY_PARAM_FFC_QBITS, &subgroup_bits));
        return generated(::EVP_PKEY_CTX_new_from_pkey(nullptr, group.get(), nullptr), false, none);
    }
    spend_steps(2000);
    if (type == "ed25519") return generated(context("ED25519"), false, none);
    if (type != "ecdsa")
        refuse("\"" + type + "\" is not a valid type: use rsa, dsa, ecdsa or ed25519");
    std::string curve = "P-256";
    return generated(
        context("EC"), false,
        ::OSSL_PARAM_construct_utf8_string(OSSL_PKEY_PARAM_GROUP_NAME, curve.data(), 0));
}

// Parses a private key. The size is limited, because key operations take cubic time in the key
// size.
KeyPtr private_key_in(const std::string& pem) {
    constexpr std::size_t key_bytes_max = 8192;
    if (pem.size() > key_bytes_max) refuse_at_limit("the private key is longer than 8 KiB");
    spend_steps(10'000 + pem.size() * pem.size() / 128);
    KeyPtr key = io::openssl::key_in(pem);
    if (!key) refuse("a private key is needed, in PEM form and without a passphrase");
    return key;
}

X509Ptr certificate_in(const std::string& pem) {
    spend_steps(10'000 + pem.size() * 10);
    auto all = io::openssl::certificates_in(pem);
    if (all.empty()) refuse("a certificate is needed, in PEM form");
    return std::move(all.front());
}

// Returns the key as PEM, in the traditional format ("RSA PRIVATE KEY") if the key type has one.
std::string key_text(EVP_PKEY* key) {
    const BioPtr memory{::BIO_new(::BIO_s_mem())};
    const auto write = ::EVP_PKEY_get_base_id(key) == EVP_PKEY_ED25519
                           ? ::PEM_write_bio_PrivateKey
                           : ::PEM_write_bio_PrivateKey_traditional;
    check_openssl(write(memory.get(), key, nullptr, nullptr, 0, nullptr, nullptr) == 1,
                  "the text of the key");
    return io::openssl::text_in(memory.get());
}

JsonValue pair_value(const std::string& certificate, const std::string& key) {
    return with_fields(JsonValue::Object{{"Cert", certificate}, {"Key", key}},
                       {{type_field, "sprig.certificate"}});
}

void add_extension(X509* certificate, X509* issuer, int what, const char* value) {
    X509V3_CTX context;
    ::X509V3_set_ctx(&context, issuer, certificate, nullptr, nullptr, 0);
    const std::unique_ptr<X509_EXTENSION, io::openssl::Free<::X509_EXTENSION_free>> made{
        ::X509V3_EXT_nconf_nid(nullptr, &context, what, value)};
    check_openssl(made && ::X509_add_ext(certificate, made.get(), -1) == 1, "the certificate");
}

void add_alternative_names(X509* certificate, const JsonValue& addresses, const JsonValue& hosts) {
    const std::unique_ptr<GENERAL_NAMES, io::openssl::Free<::GENERAL_NAMES_free>> names{
        sk_GENERAL_NAME_new_null()};
    for (const auto& [type, list] :
         {std::pair{GEN_DNS, &hosts}, std::pair{GEN_IPADD, &addresses}}) {
        for (const JsonValue& one : list_in(*list)) {
            const std::string& text = string_in(one);
            spend_steps(20);
            GENERAL_NAME* const name =
                text.contains('\0')
                    ? nullptr
                    : ::a2i_GENERAL_NAME(nullptr, nullptr, nullptr, type, text.c_str(), 0);
            if (name == nullptr) {
                (void)io::openssl::take_reason();
                refuse("\"" + text + "\" is not a valid " +
                       (type == GEN_DNS ? "DNS name" : "IP address"));
            }
            sk_GENERAL_NAME_push(names.get(), name);
        }
    }
    if (sk_GENERAL_NAME_num(names.get()) == 0) return;
    check_openssl(::X509_add1_ext_i2d(certificate, NID_subject_alt_name, names.get(), 0, 0) == 1,
                  "the certificate");
}

X509Ptr begin_certificate(const std::string& name, std::int64_t days, WallTime now) {
    if (days < -36'500 || days > 365'000) refuse("the days must be from -36500 to 365000");
    X509Ptr made{::X509_new()};
    std::time_t since = time_at(now).seconds;
    check_openssl(
        made && ::X509_set_version(made.get(), X509_VERSION_3) == 1 &&
            ::ASN1_INTEGER_set_uint64(::X509_get_serialNumber(made.get()),
                                      1 + random_below(UINT64_MAX)) == 1 &&
            ::X509_time_adj_ex(::X509_getm_notBefore(made.get()), 0, 0, &since) != nullptr &&
            ::X509_time_adj_ex(::X509_getm_notAfter(made.get()), static_cast<int>(days), 0,
                               &since) != nullptr &&
            (name.empty() || ::X509_NAME_add_entry_by_txt(
                                 ::X509_get_subject_name(made.get()), "CN", V_ASN1_UTF8STRING,
                                 reinterpret_cast<const unsigned char*>(name.data()),
                                 static_cast<int>(name.size()), -1, 0) == 1),
        "the certificate");
    return made;
}

enum class Certificate : std::uint8_t { authority, self_signed, signed_by_other };

// Arguments: NAME [ADDRESSES HOSTS] DAYS [AUTHORITY] [KEY]
JsonValue new_certificate(Certificate kind, bool has_key, WallTime now, Given all) {
    const bool is_authority = kind == Certificate::authority;
    const X509Ptr made =
        begin_certificate(string_in(all[0]), integer_in(all[is_authority ? 1 : 3]), now);
    if (!is_authority) add_alternative_names(made.get(), all[1], all[2]);
    X509Ptr other;
    KeyPtr other_key;
    if (kind == Certificate::signed_by_other) {
        const JsonValue *const certificate = all[4].find("Cert"), *const key = all[4].find("Key");
        if (certificate == nullptr || key == nullptr)
            refuse("a CA is needed, as sprig_genCA or sprig_buildCustomCert gives one");
        other = certificate_in(string_in(*certificate));
        other_key = private_key_in(string_in(*key));
        if (::X509_check_private_key(other.get(), other_key.get()) != 1)
            refuse("the key of the CA does not match its certificate: " +
                   io::openssl::take_reason());
    }
    const KeyPtr key = has_key ? private_key_in(string_in(all.back())) : new_key("rsa", 2048);
    X509* const issuer = other ? other.get() : made.get();
    EVP_PKEY* const signer = other ? other_key.get() : key.get();
    check_openssl(::X509_set_pubkey(made.get(), key.get()) == 1 &&
                      ::X509_set_issuer_name(made.get(), ::X509_get_subject_name(issuer)) == 1,
                  "the certificate");
    add_extension(made.get(), issuer, NID_key_usage,
                  is_authority ? "critical,digitalSignature,keyEncipherment,keyCertSign"
                               : "critical,digitalSignature,keyEncipherment");
    add_extension(made.get(), issuer, NID_ext_key_usage, "serverAuth,clientAuth");
    add_extension(made.get(), issuer, NID_basic_constraints,
                  is_authority ? "critical,CA:TRUE" : "critical,CA:FALSE");
    if (is_authority) add_extension(made.get(), issuer, NID_subject_key_identifier, "hash");
    if (other && ::X509_get0_subject_key_id(issuer) != nullptr)
        add_extension(made.get(), issuer, NID_authority_key_identifier, "keyid");
    // Ed25519 has a built-in digest, so OpenSSL requires a null digest argument.
    const bool is_edwards = ::EVP_PKEY_get_base_id(signer) == EVP_PKEY_ED25519;
    const BioPtr memory{::BIO_new(::BIO_s_mem())};
    check_openssl(::X509_sign(made.get(), signer, is_edwards ? nullptr : ::EVP_sha256()) != 0 &&
                      ::PEM_write_bio_X509(memory.get(), made.get()) == 1,
                  "the certificate");
    return pair_value(io::openssl::text_in(memory.get()), key_text(key.get()));
}

JsonValue custom_pair(Given all) {
    const auto certificate = base64_decoded(string_in(all[0]));
    const auto key = base64_decoded(string_in(all[1]));
    if (!certificate) refuse("the certificate " + certificate.error());
    if (!key) refuse("the key " + key.error());
    (void)certificate_in(*certificate);
    (void)private_key_in(*key);
    return pair_value(*certificate, *key);
}

}  // namespace

void add_certificate_functions(Functions& all, WallTime now) {
    const auto add = [&](const std::string& name, Certificate kind, std::size_t count) {
        for (const bool has_key : {false, true}) {
            const std::size_t arguments = count + (has_key ? 1 : 0);
            all[has_key ? name + "WithKey" : name] = {
                arguments, arguments,
                [=](Given a) { return new_certificate(kind, has_key, now, a); }};
        }
    };
    add("sprig_genCA", Certificate::authority, 2);
    add("sprig_genSelfSignedCert", Certificate::self_signed, 4);
    add("sprig_genSignedCert", Certificate::signed_by_other, 5);
    define(
        all,
        {
            {"sprig_buildCustomCert", 2, 2, custom_pair},
            {"sprig_genPrivateKey", 1, 1,
             [](Given a) -> JsonValue { return key_text(new_key(string_in(a[0]), 4096).get()); }},
        });
}

}  // namespace drover::agent::go_template
