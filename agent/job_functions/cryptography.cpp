#include "agent/job_functions/cryptography.hpp"

#include <crypt.h>
#include <openssl/bio.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/rsa.h>

#include <array>
#include <climits>
#include <memory>

#include "io/os/process.hpp"
#include "io/tls/openssl.hpp"

namespace drover::agent {
namespace {

constexpr std::size_t password_bytes_max = 72;  // bcrypt ignores further bytes

using io::openssl::KeyPtr;
using Context = std::unique_ptr<EVP_PKEY_CTX, io::openssl::Free<EVP_PKEY_CTX_free>>;

// A passphrase callback that only records the call. OpenSSL's default would prompt on the terminal.
int no_passphrase(char*, int, int, void* was_called) {
    *static_cast<bool*>(was_called) = true;
    return 0;
}

tl::expected<KeyPtr, std::string> read_key(const std::string& text) {
    if (text.size() > INT_MAX) return tl::unexpected{std::string{"the private key is too long"}};
    const io::openssl::BioPtr bytes{BIO_new_mem_buf(text.data(), static_cast<int>(text.size()))};
    bool is_protected = false;
    KeyPtr key{PEM_read_bio_PrivateKey(bytes.get(), nullptr, no_passphrase, &is_protected)};
    ERR_clear_error();
    if (key && EVP_PKEY_get_base_id(key.get()) == EVP_PKEY_RSA) return key;
    const bool is_of_ssh = text.contains("BEGIN OPENSSH PRIVATE KEY");
    std::string reason = "argument 2 is not an RSA private key in PEM form";
    if (is_protected) reason = "the private key has a passphrase; give a key without one";
    if (is_of_ssh) reason += "; ssh-keygen -p -m PEM -f FILE converts an OpenSSH key";
    return tl::unexpected{std::move(reason)};
}

}  // namespace

tl::expected<std::string, std::string> hash_password(const std::string& password, int cost) {
    if (password.size() > password_bytes_max) {
        return tl::unexpected{"has " + std::to_string(password.size()) + " bytes; bcrypt takes " +
                              std::to_string(password_bytes_max) + " at most"};
    }
    if (password.contains('\0')) {
        return tl::unexpected{std::string{"holds a zero byte, where bcrypt would end"}};
    }
    std::array<char, CRYPT_GENSALT_OUTPUT_SIZE> salt{};
    std::array<char, 16> entropy{};
    const bool salted = os::random_bytes(entropy.data(), entropy.size()) &&
                        crypt_gensalt_rn("$2a$", static_cast<unsigned long>(cost), entropy.data(),
                                         entropy.size(), salt.data(), salt.size()) != nullptr;
    const auto room = std::make_unique<crypt_data>();
    const char* const text =
        salted ? crypt_rn(password.c_str(), salt.data(), room.get(), sizeof *room) : nullptr;
    if (text == nullptr) return tl::unexpected{std::string{"could not be hashed on this machine"}};
    return std::string{text};
}

tl::expected<std::string, std::string> decrypt_rsa(const std::string& encrypted,
                                                   const std::string& private_key) {
    const auto key = read_key(private_key);
    if (!key) return tl::unexpected{key.error()};
    const Context context{EVP_PKEY_CTX_new(key->get(), nullptr)};
    std::string out(static_cast<std::size_t>(EVP_PKEY_get_size(key->get())), '\0');
    std::size_t size = out.size();
    const bool done =
        context && EVP_PKEY_decrypt_init(context.get()) > 0 &&
        EVP_PKEY_CTX_set_rsa_padding(context.get(), RSA_PKCS1_PADDING) > 0 &&
        EVP_PKEY_decrypt(context.get(), reinterpret_cast<unsigned char*>(out.data()), &size,
                         reinterpret_cast<const unsigned char*>(encrypted.data()),
                         encrypted.size()) > 0;
    ERR_clear_error();
    if (!done) return tl::unexpected{std::string{"argument 1 was not encrypted for this key"}};
    out.resize(size);
    return out;
}

}  // namespace drover::agent
