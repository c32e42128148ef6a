#include "io/recording/sealing.hpp"

#include <openssl/err.h>
#include <openssl/kdf.h>
#include <openssl/pem.h>

#include "engine/base/ensure.hpp"
#include "engine/storage/bytes.hpp"
#include "io/tls/openssl.hpp"

namespace drover::io::recording {
namespace {

constexpr std::string_view magic = "DRVREC1\n";
constexpr std::size_t key_bytes = 32;
constexpr const char* keygen_hint = "; `drover operator flight-recorder keygen` creates one";

using KeyContext = std::unique_ptr<EVP_PKEY_CTX, openssl::Free<::EVP_PKEY_CTX_free>>;

const unsigned char* raw(const char* bytes) {
    return reinterpret_cast<const unsigned char*>(bytes);
}
unsigned char* raw(char* bytes) { return reinterpret_cast<unsigned char*>(bytes); }

// A TLS stream on this thread would mistake a queued error for its own.
tl::unexpected<Error> key_error(std::string message) {
    ERR_clear_error();
    return fail(Errc::invalid_argument, std::move(message));
}

bool is_x25519(const openssl::KeyPtr& key) {
    return key && EVP_PKEY_is_a(key.get(), "X25519") == 1;
}

openssl::KeyPtr new_key() {
    openssl::KeyPtr key{EVP_PKEY_Q_keygen(nullptr, nullptr, "X25519")};
    ENSURE(key != nullptr);
    return key;
}

std::string public_bytes(const openssl::KeyPtr& key) {
    std::string bytes(key_bytes, '\0');
    std::size_t size = key_bytes;
    ENSURE(EVP_PKEY_get_raw_public_key(key.get(), raw(bytes.data()), &size) == 1);
    return bytes;
}

Result<std::string> file_key(const openssl::KeyPtr& own, const openssl::KeyPtr& peer,
                             std::string_view header) {
    std::string key(key_bytes, '\0');
    std::size_t size = key_bytes;
    const KeyContext exchange{EVP_PKEY_CTX_new(own.get(), nullptr)};
    const KeyContext hkdf{EVP_PKEY_CTX_new_id(EVP_PKEY_HKDF, nullptr)};
    if (EVP_PKEY_derive_init(exchange.get()) == 1 &&
        EVP_PKEY_derive_set_peer(exchange.get(), peer.get()) == 1 &&
        EVP_PKEY_derive(exchange.get(), raw(key.data()), &size) == 1 &&
        EVP_PKEY_derive_init(hkdf.get()) == 1 &&
        EVP_PKEY_CTX_set_hkdf_md(hkdf.get(), EVP_sha256()) == 1 &&
        EVP_PKEY_CTX_set1_hkdf_key(hkdf.get(), raw(key.data()), key_bytes) == 1 &&
        EVP_PKEY_CTX_add1_hkdf_info(hkdf.get(), raw(header.data()), header_bytes) == 1 &&
        EVP_PKEY_derive(hkdf.get(), raw(key.data()), &size) == 1)
        return key;
    return key_error("the key exchange failed: " + openssl::take_reason());
}

}  // namespace

KeyPair generate_key_pair() {
    const openssl::KeyPtr key = new_key();
    const openssl::BioPtr secret{BIO_new(BIO_s_mem())}, shared{BIO_new(BIO_s_mem())};
    ENSURE(PEM_write_bio_PrivateKey(secret.get(), key.get(), nullptr, nullptr, 0, nullptr,
                                    nullptr) == 1);
    ENSURE(PEM_write_bio_PUBKEY(shared.get(), key.get()) == 1);
    return {openssl::text_in(secret.get()), openssl::text_in(shared.get())};
}

RecordCipher::RecordCipher(const std::string& key, bool encrypts)
    : context_{EVP_CIPHER_CTX_new(), EVP_CIPHER_CTX_free} {
    ENSURE(EVP_CipherInit_ex(context_.get(), EVP_aes_256_gcm(), nullptr, raw(key.data()), nullptr,
                             encrypts ? 1 : 0) == 1);
}

Result<RecordCipher> RecordCipher::for_writing(std::string_view public_pem, std::string& out) {
    if (public_pem.find("PRIVATE KEY") != public_pem.npos)
        return key_error("the file holds a private key; give the agent only the public key");
    const openssl::KeyPtr recipient{
        PEM_read_bio_PUBKEY(openssl::reader_of(public_pem).get(), nullptr, nullptr, nullptr)};
    if (!is_x25519(recipient))
        return key_error(std::string{"the file holds no X25519 public key in PEM"} + keygen_hint);
    const openssl::KeyPtr ephemeral = new_key();
    const std::string header =
        std::string{magic} + public_bytes(recipient) + public_bytes(ephemeral);
    out += header;
    return file_key(ephemeral, recipient, header).map([](const auto& key) {
        return RecordCipher{key, true};
    });
}

Result<RecordCipher> RecordCipher::for_reading(std::string_view private_pem,
                                               std::string_view header) {
    if (header.size() != header_bytes || !header.starts_with(magic))
        return fail(Errc::corrupt, "this is not a recording, or its header is damaged");
    const openssl::KeyPtr own = openssl::key_in(private_pem);
    if (!is_x25519(own))
        return key_error("the key file holds no X25519 private key in PEM without a password");
    if (header.substr(magic.size(), key_bytes) != public_bytes(own))
        return key_error("the recording is encrypted to another key, or its header is damaged");
    const openssl::KeyPtr ephemeral{EVP_PKEY_new_raw_public_key(
        EVP_PKEY_X25519, nullptr, raw(&header[magic.size() + key_bytes]), key_bytes)};
    return file_key(own, ephemeral, header).map([](const auto& key) {
        return RecordCipher{key, false};
    });
}

void RecordCipher::transform(std::string_view from, char* to) {
    std::string nonce(4, '\0');
    storage::put_u64(nonce, records_++);
    int size = 0;
    ENSURE(EVP_CipherInit_ex(context_.get(), nullptr, nullptr, nullptr, raw(nonce.data()), -1) ==
           1);
    ENSURE(EVP_CipherUpdate(context_.get(), raw(to), &size, raw(from.data()),
                            static_cast<int>(from.size())) == 1);
}

void RecordCipher::seal(std::string_view plain, std::string& out) {
    ENSURE(plain.size() <= record_bytes_max);
    const auto size = static_cast<std::uint32_t>(plain.size() + tag_bytes);
    storage::put_u32(out, size);
    storage::put_u32(out, ~size);
    out.resize(out.size() + size);
    transform(plain, &out[out.size() - size]);
    char* const tag = &out[out.size() - tag_bytes];
    int rest = 0;
    ENSURE(EVP_CipherFinal_ex(context_.get(), raw(tag), &rest) == 1);
    ENSURE(EVP_CIPHER_CTX_ctrl(context_.get(), EVP_CTRL_GCM_GET_TAG, tag_bytes, tag) == 1);
}

bool RecordCipher::open(std::string& record) {
    if (record.size() < tag_bytes || record.size() - tag_bytes > record_bytes_max) return false;
    std::string tag = record.substr(record.size() - tag_bytes);
    record.resize(record.size() - tag_bytes);
    transform(record, record.data());
    int rest = 0;
    return EVP_CIPHER_CTX_ctrl(context_.get(), EVP_CTRL_GCM_SET_TAG, tag_bytes, tag.data()) == 1 &&
           EVP_CipherFinal_ex(context_.get(), raw(tag.data()), &rest) == 1;
}

}  // namespace drover::io::recording
