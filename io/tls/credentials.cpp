#include "io/tls/credentials.hpp"

#include <openssl/err.h>
#include <openssl/pem.h>

#include <algorithm>
#include <filesystem>
#include <utility>

#include "io/disk/durable_file.hpp"
#include "io/disk/whole_file.hpp"
#include "io/system_ca/system_ca.hpp"
#include "io/tls/openssl.hpp"
#include "io/tls/verify_chain.hpp"

namespace drover::io {
namespace {

constexpr std::size_t pem_file_size_max = std::size_t{4} << 20;
constexpr std::uint32_t tls13_suites = 0x030013;  // common prefix of TLS 1.3 cipher suite IDs
constexpr unsigned long revocation_checks = X509_V_FLAG_CRL_CHECK | X509_V_FLAG_CRL_CHECK_ALL;
using Context = std::shared_ptr<SSL_CTX>;

tl::unexpected<Error> pem_file_error(const std::string& file, const std::string& why) {
    return fail(Errc::invalid_argument, file + ": " + why);
}

Result<std::string> read_pem(const std::string& file) {
    auto text = read_whole_file(file, pem_file_size_max);
    if (text && (text->starts_with("\xff\xfe") || text->starts_with("\xfe\xff")))
        return pem_file_error(file, "is saved as UTF-16; save it as UTF-8");
    if (text) return text;
    if (text.error().code == Errc::not_found)
        return pem_file_error(file, "there is no such file; correct its path");
    return tl::unexpected{text.error()};
}

// Session resumption is disabled, so that every connection verifies the peer's certificate.
Context new_context(TlsRules::Version oldest) {
    Context context{::SSL_CTX_new(::TLS_method()), ::SSL_CTX_free};
    SSL_CTX* const raw = context.get();
    const bool only13 = oldest == TlsRules::Version::tls13;
    ::SSL_CTX_set_min_proto_version(raw, only13 ? TLS1_3_VERSION : TLS1_2_VERSION);
    ::SSL_CTX_set_session_cache_mode(raw, SSL_SESS_CACHE_OFF);
    ::SSL_CTX_set_num_tickets(raw, 0);
    ::SSL_CTX_set_options(raw, SSL_OP_NO_TICKET | SSL_OP_NO_RENEGOTIATION | SSL_OP_NO_COMPRESSION);
    // Release the buffers of idle connections, and read a whole record with one system call.
    ::SSL_CTX_set_mode(raw, SSL_MODE_RELEASE_BUFFERS | SSL_MODE_ENABLE_PARTIAL_WRITE |
                                SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER);
    ::SSL_CTX_set_read_ahead(raw, 1);
    return context;
}

// Matches the IANA name, such as "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256". The "_SHA256" suffix is
// optional, because two suites are commonly written without it.
bool has_name(const SSL_CIPHER* suite, const std::string& name) {
    const std::string standard = ::SSL_CIPHER_standard_name(suite);
    return standard == name || standard == name + "_SHA256";
}

Result<void> choose_suites(const Context& context, const TlsRules& rules) {
    if (rules.prefers_server_ciphers)
        ::SSL_CTX_set_options(context.get(), SSL_OP_CIPHER_SERVER_PREFERENCE);
    if (rules.cipher_suites.empty()) return {};
    ::SSL_CTX_set_cipher_list(context.get(), "ALL");
    const STACK_OF(SSL_CIPHER)* const known = ::SSL_CTX_get_ciphers(context.get());
    std::string chosen;
    for (const auto& name : rules.cipher_suites) {
        const SSL_CIPHER* found = nullptr;
        for (int i = 0; i < sk_SSL_CIPHER_num(known) && found == nullptr; ++i) {
            const SSL_CIPHER* const one = sk_SSL_CIPHER_value(known, i);
            if (has_name(one, name)) found = one;
        }
        if (found == nullptr) {
            return fail(Errc::invalid_argument, "the cipher suite \"" + name +
                                                    "\" is unknown; use a name such as "
                                                    "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384");
        }
        const bool is_always_offered = ::SSL_CIPHER_get_id(found) >> 8U == tls13_suites;
        if (!is_always_offered)
            chosen += (chosen.empty() ? "" : ":") + std::string{::SSL_CIPHER_get_name(found)};
    }
    if (chosen.empty()) {
        ::SSL_CTX_set_min_proto_version(context.get(), TLS1_3_VERSION);
    } else {
        ::SSL_CTX_set_cipher_list(context.get(), chosen.c_str());
    }
    return {};
}

// An unreadable CRL is an error, because skipping it would keep revoked certificates working.
Result<void> add_revocations(X509_STORE* store, const std::string& file, std::string_view text) {
    constexpr std::string_view opening = "-----BEGIN X509 CRL-----";
    for (std::size_t at = text.find(opening); at != std::string_view::npos;
         at = text.find(opening, at + 1)) {
        const openssl::BioPtr reader = openssl::reader_of(text.substr(at));
        // The empty password keeps OpenSSL from prompting on the terminal.
        std::string password;
        const std::unique_ptr<X509_CRL, openssl::Free<::X509_CRL_free>> list{
            ::PEM_read_bio_X509_CRL(reader.get(), nullptr, nullptr, password.data())};
        if (!list || ::X509_STORE_add_crl(store, list.get()) != 1) {
            return pem_file_error(file, "holds a revocation list that cannot be read (" +
                                            openssl::take_reason() +
                                            "); copy it from the CA again");
        }
        ::X509_STORE_set_flags(store, revocation_checks);
    }
    return {};
}

Result<void> trust_file(const Context& context, const std::string& file,
                        std::vector<Certificate>& trusted) {
    const auto text = read_pem(file);
    if (!text) return tl::unexpected{text.error()};
    const auto authorities = openssl::certificates_in(*text);
    if (authorities.empty())
        return pem_file_error(file,
                              "holds no certificate; a CA certificate in PEM format is expected");
    X509_STORE* const store = ::SSL_CTX_get_cert_store(context.get());
    for (const auto& one : authorities) {
        ::X509_STORE_add_cert(store, one.get());
        trusted.push_back(openssl::described(one.get()));
    }
    return add_revocations(store, file, *text);
}

Result<void> trust(const Context& context, const CredentialFiles& files,
                   std::vector<Certificate>& trusted) {
    // Accept an intermediate CA as a trust anchor even if its root is not configured.
    ::X509_STORE_set_flags(::SSL_CTX_get_cert_store(context.get()), X509_V_FLAG_PARTIAL_CHAIN);
    if (!files.ca_file.empty()) {
        if (auto done = trust_file(context, files.ca_file, trusted); !done) return done;
    }
    if (!files.ca_path.empty()) {
        std::error_code error;
        for (const auto& entry : std::filesystem::directory_iterator{files.ca_path, error}) {
            if (!entry.is_regular_file()) continue;
            if (auto done = trust_file(context, entry.path().string(), trusted); !done) return done;
        }
        if (error)
            return pem_file_error(files.ca_path,
                                  error.message() + "; specify a directory of PEM files");
    }
    if (files.ca_file.empty() && files.ca_path.empty()) {
        if (const char* const file = system_ca_file())
            ::SSL_CTX_load_verify_file(context.get(), file);
        if (const char* const directory = system_ca_directory())
            ::SSL_CTX_load_verify_dir(context.get(), directory);
        for (const std::string& der : system_ca_store()) {
            const auto* bytes = reinterpret_cast<const unsigned char*>(der.data());
            const openssl::X509Ptr root{::d2i_X509(nullptr, &bytes, static_cast<long>(der.size()))};
            if (root) ::X509_STORE_add_cert(::SSL_CTX_get_cert_store(context.get()), root.get());
        }
        if (fetches_root_certificates) trust_fetched_roots(context.get());
        ::ERR_clear_error();  // a machine may trust no CA at all
    }
    return {};
}

Result<void> load_own_certificate(const Context& context, const CredentialFiles& files,
                                  std::vector<Certificate>& own) {
    if (files.certificate.empty() && files.key.empty()) return {};
    if (files.certificate.empty() || files.key.empty()) {
        return pem_file_error(
            files.certificate + files.key,
            "a certificate and its key must be set together; specify the other file too");
    }
    const auto text = read_pem(files.certificate);
    if (!text) return tl::unexpected{text.error()};
    const auto chain = openssl::certificates_in(*text);
    if (chain.empty())
        return pem_file_error(files.certificate, "holds no certificate; PEM is expected");
    const auto key_text = read_pem(files.key);
    if (!key_text) return tl::unexpected{key_text.error()};
    const auto key = openssl::key_in(*key_text);
    if (!key)
        return pem_file_error(files.key, "holds no private key, or only a password-protected one");
    if (::SSL_CTX_use_certificate(context.get(), chain.front().get()) != 1)
        return pem_file_error(files.certificate,
                              openssl::take_reason() + "; make another certificate");
    if (::X509_check_private_key(chain.front().get(), key.get()) != 1 ||
        ::SSL_CTX_use_PrivateKey(context.get(), key.get()) != 1) {
        const bool comes_later = std::ranges::any_of(chain, [&](const openssl::X509Ptr& one) {
            return one != chain.front() && ::X509_check_private_key(one.get(), key.get()) == 1;
        });
        (void)openssl::take_reason();
        if (comes_later) {
            return pem_file_error(files.certificate,
                                  "does not begin with the certificate for " + files.key +
                                      "; put that one first, and the intermediate CAs after it");
        }
        return pem_file_error(files.key, "is not the key of " + files.certificate +
                                             "; specify a matching certificate and key");
    }
    for (std::size_t i = 1; i < chain.size(); ++i)
        ::SSL_CTX_add1_chain_cert(context.get(), chain[i].get());
    own.push_back(openssl::described(chain.front().get()));
    return {};
}

}  // namespace

Result<Credentials::Loaded> Credentials::read(const CredentialFiles& files, const TlsRules& rules) {
    Loaded loaded{new_context(rules.oldest), {}};
    if (auto done = choose_suites(loaded.context, rules); !done)
        return tl::unexpected{done.error()};
    if (auto done = load_own_certificate(loaded.context, files, loaded.certificates); !done)
        return tl::unexpected{done.error()};
    if (auto done = trust(loaded.context, files, loaded.certificates); !done)
        return tl::unexpected{done.error()};
    return loaded;
}

Credentials::Credentials(CredentialFiles files, TlsRules rules, Loaded loaded)
    : files_{std::move(files)}, rules_{std::move(rules)}, loaded_{std::move(loaded)} {}

Result<std::shared_ptr<Credentials>> Credentials::load(CredentialFiles files, TlsRules rules) {
    auto loaded = read(files, rules);
    if (!loaded) return tl::unexpected{loaded.error()};
    return std::shared_ptr<Credentials>{
        new Credentials{std::move(files), std::move(rules), std::move(*loaded)}};
}

Result<void> Credentials::reload() {
    auto loaded = read(files_, rules_);
    if (!loaded) return tl::unexpected{loaded.error()};
    const std::lock_guard lock{mutex_};
    loaded_ = std::move(*loaded);
    return {};
}

std::vector<Certificate> Credentials::certificates() const {
    const std::lock_guard lock{mutex_};
    return loaded_.certificates;
}

std::shared_ptr<ssl_ctx_st> Credentials::context() const {
    const std::lock_guard lock{mutex_};
    return loaded_.context;
}

std::string verify_own_chain(const Credentials& credentials) {
    const Context context = credentials.context();
    X509* const own = ::SSL_CTX_get0_certificate(context.get());
    STACK_OF(X509)* intermediates = nullptr;
    SSL_CTX_get0_chain_certs(context.get(), &intermediates);
    const std::unique_ptr<X509_STORE_CTX, openssl::Free<::X509_STORE_CTX_free>> check{
        ::X509_STORE_CTX_new()};
    X509_STORE* const store = ::SSL_CTX_get_cert_store(context.get());
    if (own == nullptr || !check ||
        ::X509_STORE_CTX_init(check.get(), store, own, intermediates) != 1)
        return {};
    X509_VERIFY_PARAM* const rules = ::X509_STORE_CTX_get0_param(check.get());
    ::X509_VERIFY_PARAM_clear_flags(rules, revocation_checks);
    ::X509_VERIFY_PARAM_set_flags(rules, X509_V_FLAG_NO_CHECK_TIME);
    const bool is_good = ::X509_verify_cert(check.get()) == 1;
    ::ERR_clear_error();
    return is_good ? "" : ::X509_verify_cert_error_string(::X509_STORE_CTX_get_error(check.get()));
}

}  // namespace drover::io
