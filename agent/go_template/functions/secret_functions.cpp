// Sprig's cryptographic functions: password hashes, derived passwords, AES and random numbers.
#include <openssl/evp.h>
#include <openssl/rand.h>

#include <array>
#include <cstring>
#include <map>
#include <memory>

#include "agent/go_template/budget.hpp"
#include "agent/go_template/conversions.hpp"
#include "agent/go_template/functions/groups.hpp"
#include "agent/go_template/unicode.hpp"
#include "agent/job_functions/cryptography.hpp"
#include "engine/base/base64.hpp"
#include "io/tls/openssl.hpp"

namespace drover::agent::go_template {
namespace {

using schema::JsonValue;

constexpr std::size_t aes_block = 16;

unsigned char* bytes_of(std::string& text) { return reinterpret_cast<unsigned char*>(text.data()); }

std::string random_bytes(std::size_t count) {
    spend_steps(10);
    std::string bytes(count, '\0');
    if (::RAND_bytes(bytes_of(bytes), static_cast<int>(count)) != 1)
        refuse("random numbers are not available: " + io::openssl::take_reason());
    return bytes;
}

std::string bcrypt_of(const std::string& password) {
    constexpr int cost = 10;
    spend_steps(100'000);
    auto hash = hash_password(password, cost);
    if (!hash) refuse("the password " + hash.error());
    return std::move(*hash);
}

JsonValue htpasswd_line(Given all) {
    const std::string& user = string_in(all[0]);
    if (user.contains(':')) refuse("the name of the user must hold no colon");
    return user + ':' + bcrypt_of(string_in(all[1]));
}

std::string big_endian(std::size_t number) {
    return {static_cast<char>(number >> 24U), static_cast<char>(number >> 16U),
            static_cast<char>(number >> 8U), static_cast<char>(number)};
}

// The patterns and character classes come from version 3 of the Master Password algorithm.
JsonValue::Array password_patterns(const std::string& type) {
    static const std::map<std::string, std::string_view> known{
        {"maximum", "anoxxxxxxxxxxxxxxxxx axxxxxxxxxxxxxxxxxno"},
        {"long",
         "CvcvnoCvcvCvcv CvcvCvcvnoCvcv CvcvCvcvCvcvno CvccnoCvcvCvcv CvccCvcvnoCvcv "
         "CvccCvcvCvcvno CvcvnoCvccCvcv CvcvCvccnoCvcv CvcvCvccCvcvno CvcvnoCvcvCvcc "
         "CvcvCvcvnoCvcc CvcvCvcvCvccno CvccnoCvccCvcv CvccCvccnoCvcv CvccCvccCvcvno "
         "CvcvnoCvccCvcc CvcvCvccnoCvcc CvcvCvccCvccno CvccnoCvcvCvcc CvccCvcvnoCvcc "
         "CvccCvcvCvccno"},
        {"medium", "CvcnoCvc CvcCvcno"},
        {"short", "Cvcn"},
        {"basic", "aaanaaan aannaaan aaannaaa"},
        {"pin", "nnnn"}};
    if (!known.contains(type))
        refuse("\"" + type +
               "\" is not a valid type: use maximum, long, medium, short, basic or pin");
    return split_text(known.at(type), " ");
}

std::string password_characters(char kind) {
    const std::string capitals = "BCDFGHJKLMNPQRSTVWXYZ", small = "bcdfghjklmnpqrstvwxyz";
    const std::string letters = "AEIOUaeiou" + capitals + small, digits = "0123456789";
    const std::map<char, std::string> classes{{'C', capitals},
                                              {'c', small},
                                              {'v', "aeiou"},
                                              {'a', letters},
                                              {'n', digits},
                                              {'o', "@&%?,=[]_:-+*$#!'^~;()/."},
                                              {'x', letters + digits + "!@#$%^&*()"}};
    return classes.at(kind);
}

// Arguments: COUNTER TYPE PASSWORD USER SITE
JsonValue derived_password(Given all) {
    const std::int64_t counter = integer_in(all[0]);
    if (counter < 0 || counter > UINT32_MAX) refuse("the counter must be from 0 to 4294967295");
    const JsonValue::Array patterns = password_patterns(string_in(all[1]));
    const std::string& password = string_in(all[2]);
    const auto scoped = [](const std::string& name) {
        return "com.lyndir.masterpassword" + big_endian(name.size()) + name;
    };
    std::string salt = scoped(string_in(all[3])), key(64, '\0');
    const std::string site =
        scoped(string_in(all[4])) + big_endian(static_cast<std::size_t>(counter));
    spend_steps(500'000 + salt.size());  // scrypt's 32 MiB are freed, so only steps count
    if (::EVP_PBE_scrypt(password.data(), password.size(), bytes_of(salt), salt.size(), 32768, 8, 2,
                         64UL << 20U, bytes_of(key), key.size()) != 1)
        refuse("scrypt failed: " + io::openssl::take_reason());
    std::string seed = hmac_sha256(site, key), out;
    for (const char kind : *patterns[bytes_of(seed)[0] % patterns.size()].text()) {
        const std::string characters = password_characters(kind);
        out += characters[bytes_of(seed)[out.size() + 1] % characters.size()];
    }
    return out;
}

// Runs AES-256 in CBC mode. The key is the password, truncated or zero-padded to 32 bytes.
std::string aes(std::string key, std::string vector, std::string input, bool encrypts) {
    spend_steps(20 + input.size() / 16);
    key.resize(32);
    const std::unique_ptr<EVP_CIPHER_CTX, io::openssl::Free<::EVP_CIPHER_CTX_free>> context{
        ::EVP_CIPHER_CTX_new()};
    std::string out(input.size() + aes_block, '\0');
    int size = 0, last = 0;
    if (!context ||
        ::EVP_CipherInit_ex(context.get(), ::EVP_aes_256_cbc(), nullptr, bytes_of(key),
                            bytes_of(vector), encrypts ? 1 : 0) != 1 ||
        ::EVP_CipherUpdate(context.get(), bytes_of(out), &size, bytes_of(input),
                           static_cast<int>(input.size())) != 1 ||
        ::EVP_CipherFinal_ex(context.get(), bytes_of(out) + size, &last) != 1)
        refuse("the password does not decrypt the text: " + io::openssl::take_reason());
    out.resize(static_cast<std::size_t>(size) + static_cast<std::size_t>(last));
    return out;
}

JsonValue aes_encrypted(Given all) {
    const std::string &password = string_in(all[0]), &text = string_in(all[1]);
    if (text.empty()) return "";
    const std::string vector = random_bytes(aes_block);
    return base64_encoded(vector + aes(password, vector, text, true));
}

JsonValue aes_decrypted(Given all) {
    const std::string &password = string_in(all[0]), &text = string_in(all[1]);
    if (text.empty()) return "";
    const auto bytes = base64_decoded(text);
    if (!bytes) refuse("the text " + bytes.error());
    if (bytes->size() < 2 * aes_block)
        refuse("the text is too short to be a result of sprig_encryptAES");
    return aes(password, bytes->substr(0, aes_block), bytes->substr(aes_block), false);
}

}  // namespace

std::uint64_t random_below(std::uint64_t count) {
    // Reject random numbers below `least` to avoid modulo bias.
    const std::uint64_t least = (0 - count) % count;
    std::uint64_t number = 0;
    do {
        std::memcpy(&number, random_bytes(sizeof number).data(), sizeof number);
    } while (number < least);
    return number % count;
}

void add_secret_functions(Functions& all) {
    define(all, {
                    {"sprig_bcrypt", 1, 1,
                     [](Given a) -> JsonValue { return bcrypt_of(string_in(a[0])); }},
                    {"sprig_htpasswd", 2, 2, htpasswd_line},
                    {"sprig_derivePassword", 5, 5, derived_password},
                    {"sprig_encryptAES", 2, 2, aes_encrypted},
                    {"sprig_decryptAES", 2, 2, aes_decrypted},
                });
}

}  // namespace drover::agent::go_template
