// Encrypts and decrypts with OpenSSL's AES-GCM. See cipher.hpp.
#include "agent/crypto/cipher.hpp"

#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <openssl/rand.h>

#include <algorithm>
#include <array>
#include <bit>

#include "agent/crypto/openssl.hpp"
#include "engine/base/ensure.hpp"

namespace drover::agent::secrets {
namespace {

using jwt::unsigned_bytes;

constexpr std::size_t gcm_nonce_size = 12;
constexpr std::size_t gcm_tag_size = 16;

using GcmContext = jwt::Owned<EVP_CIPHER_CTX, EVP_CIPHER_CTX_free>;

// Processes all of `input`. The caller finishes the operation and handles the tag.
GcmContext run_gcm(bool encrypts, const SecretBytes& key, std::string_view nonce,
                   std::string_view context, std::string_view input, unsigned char* output) {
    GcmContext gcm{EVP_CIPHER_CTX_new()};
    int size = 0;
    const std::size_t key_size = key.reveal().size();
    ENSURE(gcm != nullptr && (key_size == 16 || key_size == 24 || key_size == cipher_key_size));
    // OpenSSL would look the cipher up by its name for each message, which takes longer than the
    // rest.
    static const EVP_CIPHER* const usual_cipher = EVP_CIPHER_fetch(nullptr, "AES-256-GCM", nullptr);
    const EVP_CIPHER* const aes = key_size == 16   ? EVP_aes_128_gcm()
                                  : key_size == 24 ? EVP_aes_192_gcm()
                                                   : usual_cipher;
    ENSURE(EVP_CipherInit_ex(gcm.get(), aes, nullptr, unsigned_bytes(key.reveal()),
                             unsigned_bytes(nonce), encrypts ? 1 : 0) == 1);
    ENSURE(EVP_CipherUpdate(gcm.get(), nullptr, &size, unsigned_bytes(context),
                            static_cast<int>(context.size())) == 1);
    ENSURE(input.empty() || EVP_CipherUpdate(gcm.get(), output, &size, unsigned_bytes(input),
                                             static_cast<int>(input.size())) == 1);
    return gcm;
}

bool finish_gcm(const GcmContext& gcm) {
    std::array<unsigned char, gcm_tag_size> unused{};
    int size = 0;
    return EVP_CipherFinal_ex(gcm.get(), unused.data(), &size) == 1;
}

}  // namespace

SecretBytes SecretBytes::copy_of(std::string_view source) {
    SecretBytes copy{source.size()};
    std::copy_n(unsigned_bytes(source), source.size(), copy.data());
    return copy;
}

SecretBytes SecretBytes::take(std::string& source) {
    SecretBytes taken = copy_of(source);
    OPENSSL_cleanse(source.data(), source.size());
    return taken;
}

SecretBytes SecretBytes::random(std::size_t size) {
    SecretBytes result{size};
    ENSURE(RAND_priv_bytes(result.data(), static_cast<int>(size)) == 1);
    return result;
}

SecretBytes::~SecretBytes() {
    if (!bytes_.empty()) OPENSSL_cleanse(bytes_.data(), bytes_.size());
}

Uuid random_id() {
    Uuid id;
    ENSURE(RAND_bytes(id.bytes.data(), static_cast<int>(id.bytes.size())) == 1);
    return id;
}

std::uint64_t random_seed() {
    return std::bit_cast<std::array<std::uint64_t, 2>>(random_id().bytes).front();
}

std::string encrypt_bytes(const SecretBytes& key, std::string_view plain,
                          std::string_view context) {
    std::string whole(gcm_nonce_size + plain.size() + gcm_tag_size, '\0');
    auto* const out = jwt::writable_bytes(whole);
    ENSURE(RAND_bytes(out, static_cast<int>(gcm_nonce_size)) == 1);
    const GcmContext gcm =
        run_gcm(true, key, {whole.data(), gcm_nonce_size}, context, plain, out + gcm_nonce_size);
    ENSURE(finish_gcm(gcm));
    ENSURE(EVP_CIPHER_CTX_ctrl(gcm.get(), EVP_CTRL_GCM_GET_TAG, static_cast<int>(gcm_tag_size),
                               out + gcm_nonce_size + plain.size()) == 1);
    return whole;
}

Result<SecretBytes> decrypt_bytes(const SecretBytes& key, std::string_view encrypted,
                                  std::string_view context) {
    if (encrypted.size() < gcm_nonce_size + gcm_tag_size)
        return fail(Errc::corrupt, "the ciphertext is truncated");
    const std::size_t size = encrypted.size() - gcm_nonce_size - gcm_tag_size;
    SecretBytes plain{size};
    const GcmContext gcm = run_gcm(false, key, encrypted.substr(0, gcm_nonce_size), context,
                                   encrypted.substr(gcm_nonce_size, size), plain.data());
    std::string tag{encrypted.substr(gcm_nonce_size + size)};
    ENSURE(EVP_CIPHER_CTX_ctrl(gcm.get(), EVP_CTRL_GCM_SET_TAG, static_cast<int>(gcm_tag_size),
                               tag.data()) == 1);
    if (!finish_gcm(gcm)) return fail(Errc::corrupt, "the key does not match the ciphertext");
    return plain;
}

}  // namespace drover::agent::secrets
