// Template functions for base64, base32 and hash digests.
#include <zlib.h>

#include <algorithm>
#include <array>

#include "agent/crypto/digests.hpp"
#include "agent/go_template/budget.hpp"
#include "agent/go_template/conversions.hpp"
#include "agent/go_template/functions/groups.hpp"
#include "agent/go_template/unicode.hpp"
#include "engine/base/base64.hpp"

namespace drover::agent::go_template {
namespace {

using schema::JsonValue;

constexpr std::string_view base32_digits = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";

// Charges extra steps for the input, because hashing and encoding are slower than copying.
std::string paid_for(std::string bytes) {
    spend_steps(bytes.size() / 16);
    return bytes;
}

template <bool for_url>
JsonValue to_base64(Given all) {
    std::string text = base64_encoded(paid_for(text_in(all[0])));
    return for_url ? base64_for_url(std::move(text)) : text;
}

template <bool for_url>
JsonValue from_base64(Given all) {
    std::string text = paid_for(text_in(all[0]));
    if (for_url) {
        std::ranges::replace(text, '-', '+');
        std::ranges::replace(text, '_', '/');
    }
    const auto bytes = base64_decoded(text);
    if (!bytes) refuse(bytes.error());
    return *bytes;
}

JsonValue to_base32(Given all) {
    std::string out;
    unsigned held = 0, bits = 0;
    for (const char c : paid_for(string_in(all[0]))) {
        held = held << 8U | static_cast<unsigned char>(c);
        for (bits += 8; bits >= 5; bits -= 5) out += base32_digits[held >> (bits - 5) & 31U];
    }
    if (bits > 0) out += base32_digits[held << (5 - bits) & 31U];
    return out.append((8 - out.size() % 8) % 8, '=');
}

JsonValue from_base32(Given all) {
    std::string text = paid_for(string_in(all[0]));
    std::erase_if(text, [](char c) { return c == '\r' || c == '\n'; });
    const std::size_t digits = std::min(text.find_first_not_of(base32_digits), text.size());
    if (text.size() != (digits + 7) / 8 * 8 || digits * 5 % 8 >= 5 ||
        text.find_first_not_of('=', digits) != std::string::npos)
        refuse(
            "is not valid base32: expected groups of eight characters from A to Z and 2 to 7, "
            "padded with =");
    std::string out;
    unsigned held = 0, bits = 0;
    for (std::size_t i = 0; i < digits; ++i) {
        held = held << 5U | static_cast<unsigned>(base32_digits.find(text[i]));
        bits += 5;
        if (bits < 8) continue;
        bits -= 8;
        out += static_cast<char>(held >> bits);
    }
    return out;
}

template <const EVP_MD* (*algorithm)()>
JsonValue digest(Given all) {
    const std::string sum = login::digest_of(algorithm(), paid_for(text_in(all[0])));
    if (sum.empty()) refuse("this machine's OpenSSL configuration forbids this digest");
    return hex_text(sum);
}

JsonValue adler_sum(Given all) {
    const std::string& text = string_in(all[0]);
    return std::to_string(::adler32_z(1, reinterpret_cast<const Bytef*>(text.data()), text.size()));
}

}  // namespace

std::string hmac_sha256(std::string_view message, std::string_view key) {
    std::array<unsigned char, EVP_MAX_MD_SIZE> sum{};
    unsigned size = 0;
    spend_steps(20);
    HMAC(EVP_sha256(), key.data(), static_cast<int>(key.size()),
         reinterpret_cast<const unsigned char*>(message.data()), message.size(), sum.data(), &size);
    return {reinterpret_cast<const char*>(sum.data()), size};
}

void add_encoding_functions(Functions& all) {
    define(all, {
                    {"base64Encode", 1, 1, to_base64<false>},
                    {"base64Decode", 1, 1, from_base64<false>},
                    {"base64URLEncode", 1, 1, to_base64<true>},
                    {"base64URLDecode", 1, 1, from_base64<true>},
                    {"md5sum", 1, 1, digest<EVP_md5>},
                    {"sha256Hex", 1, 1, digest<EVP_sha256>},
                    {"hmacSHA256Hex", 2, 2,
                     [](Given a) -> JsonValue {
                         return hex_text(hmac_sha256(text_in(a[0]), text_in(a[1])));
                     }},
                    {"sprig_b32enc", 1, 1, to_base32},
                    {"sprig_b32dec", 1, 1, from_base32},
                    {"sprig_sha1sum", 1, 1, digest<EVP_sha1>},
                    {"sprig_sha512sum", 1, 1, digest<EVP_sha512>},
                    {"sprig_adler32sum", 1, 1, adler_sum},
                });
}

}  // namespace drover::agent::go_template
