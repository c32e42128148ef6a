// Tests the job file functions bcrypt() and rsadecrypt().
#include "agent/job_functions/cryptography.hpp"

#include <crypt.h>
#include <gtest/gtest.h>
#include <openssl/bio.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/rsa.h>

#include "agent/job_functions/host_inputs.hpp"
#include "engine/base/base64.hpp"
#include "engine/hcl/hcl.hpp"
#include "io/tls/openssl.hpp"

namespace drover::agent {
namespace {

std::string evaluated(const std::string& expression) {
    const auto job = jobspec::parse_hcl(
        {"test.hcl", "job \"a\" {\n  meta { x = " + expression + " }\n}\n"}, {}, host_inputs());
    if (!job) return "error: " + job.error().front().summary;
    return job->job.meta(0).value();
}

struct TestKey {
    // Returns the private key as PEM, in OpenSSL's traditional format or in PKCS #8.
    [[nodiscard]] std::string pem(bool as_of_old, const char* passphrase = nullptr) const {
        const io::openssl::BioPtr out{BIO_new(BIO_s_mem())};
        const auto* const cipher = passphrase == nullptr ? nullptr : EVP_aes_128_cbc();
        if (as_of_old) {
            PEM_write_bio_PrivateKey_traditional(out.get(), key.get(), cipher, nullptr, 0, nullptr,
                                                 const_cast<char*>(passphrase));
        } else {
            PEM_write_bio_PrivateKey(out.get(), key.get(), cipher, nullptr, 0, nullptr,
                                     const_cast<char*>(passphrase));
        }
        return io::openssl::text_in(out.get());
    }
    [[nodiscard]] std::string encrypted(const std::string& text) const {
        EVP_PKEY_CTX* const context = EVP_PKEY_CTX_new(key.get(), nullptr);
        EVP_PKEY_encrypt_init(context);
        EVP_PKEY_CTX_set_rsa_padding(context, RSA_PKCS1_PADDING);
        std::string out(256, '\0');
        std::size_t size = out.size();
        EVP_PKEY_encrypt(context, reinterpret_cast<unsigned char*>(out.data()), &size,
                         reinterpret_cast<const unsigned char*>(text.data()), text.size());
        EVP_PKEY_CTX_free(context);
        return out.substr(0, size);
    }

    io::openssl::KeyPtr key{EVP_RSA_gen(2048)};
};

std::string decrypted(const std::string& encrypted, const std::string& pem) {
    return evaluated("rsadecrypt(\"" + base64_encoded(encrypted) + "\", <<EOT\n" + pem + "EOT\n)");
}

TEST(Bcrypt, a_hash_holds_for_its_password_and_no_other) {
    const std::string hash = evaluated("bcrypt(\"p\u00e4ss\", 5)");
    ASSERT_TRUE(hash.starts_with("$2a$05$")) << hash;
    crypt_data room{};
    EXPECT_EQ(hash, crypt_r("p\u00e4ss", hash.c_str(), &room));
    EXPECT_NE(hash, crypt_r("pass", hash.c_str(), &room));
    EXPECT_NE(hash, evaluated("bcrypt(\"p\u00e4ss\", 5)"));  // each call uses a new salt
    EXPECT_TRUE(evaluated("bcrypt(\"x\")").starts_with("$2a$10$"));
}

TEST(Bcrypt, what_it_cannot_do_is_refused) {
    EXPECT_EQ(evaluated("bcrypt(\"x\", 31)"),
              "error: bcrypt: argument 2 must be from 4 to 14; it is 31");
    EXPECT_EQ(evaluated("bcrypt(\"" + std::string(73, 'x') + "\", 4)"),
              "error: bcrypt: argument 1 has 73 bytes; bcrypt takes 72 at most");
    EXPECT_EQ(evaluated("bcrypt(\"a\\u0000b\", 4)"),
              "error: bcrypt: argument 1 holds a zero byte, where bcrypt would end");
}

TEST(Bcrypt, a_file_cannot_ask_for_hours_of_work) {
    const std::string text = evaluated("join(\"\", [for i in range(1000) : bcrypt(i, 14)])");
    EXPECT_TRUE(text.starts_with("error: ")) << text;
}

TEST(Rsadecrypt, both_forms_of_a_key_open_what_was_encrypted_for_it) {
    const TestKey key;
    const std::string secret = key.encrypted("the secret");
    EXPECT_EQ(decrypted(secret, key.pem(true)), "the secret");
    EXPECT_EQ(decrypted(secret, key.pem(false)), "the secret");
}

TEST(Rsadecrypt, a_key_that_does_not_fit_is_refused_with_the_reason) {
    const TestKey key, other;
    const std::string secret = key.encrypted("the secret");
    EXPECT_EQ(decrypted(secret, key.pem(false, "word")),
              "error: rsadecrypt: the private key has a passphrase; give a key without one");
    EXPECT_EQ(decrypted(secret, "nothing\n"),
              "error: rsadecrypt: argument 2 is not an RSA private key in PEM form");
    const std::string text = decrypted(secret, other.pem(true));
    EXPECT_NE(text, "the secret");
}

}  // namespace
}  // namespace drover::agent
