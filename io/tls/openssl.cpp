#include "io/tls/openssl.hpp"

#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <array>
#include <ctime>

#include "io/os/calendar.hpp"
#include "io/os/socket.hpp"

namespace drover::io::openssl {
namespace {

std::string common_name(const X509_NAME* of) {
    const int at = ::X509_NAME_get_index_by_NID(of, NID_commonName, -1);
    if (at < 0) return {};
    unsigned char* text = nullptr;
    const int size =
        ::ASN1_STRING_to_UTF8(&text, ::X509_NAME_ENTRY_get_data(::X509_NAME_get_entry(of, at)));
    if (size < 0) return {};
    std::string name{reinterpret_cast<const char*>(text), static_cast<std::size_t>(size)};
    ::OPENSSL_free(text);
    return name;
}

WallTime wall_time(const ASN1_TIME* time) {
    std::tm parts{};
    if (::ASN1_TIME_to_tm(time, &parts) != 1) return {};
    // A certificate that never expires gives the year 9999, which overflows 64-bit nanoseconds.
    constexpr std::time_t seconds_max = 9'000'000'000;
    const std::chrono::seconds since{
        std::clamp<std::time_t>(os::seconds_of(parts), 0, seconds_max)};
    return WallTime{std::chrono::nanoseconds{since}.count()};
}

std::string serial_of(const X509* certificate) {
    BIGNUM* const number = ::ASN1_INTEGER_to_BN(::X509_get0_serialNumber(certificate), nullptr);
    if (number == nullptr) return {};
    char* const digits = ::BN_bn2hex(number);
    std::string text{digits == nullptr ? "" : digits};
    ::OPENSSL_free(digits);
    ::BN_free(number);
    return text;
}

void read_names(const X509* from, Certificate& into) {
    auto* const names = static_cast<GENERAL_NAMES*>(
        ::X509_get_ext_d2i(from, NID_subject_alt_name, nullptr, nullptr));
    for (int i = 0; i < sk_GENERAL_NAME_num(names); ++i) {
        const GENERAL_NAME* const one = sk_GENERAL_NAME_value(names, i);
        if (one->type != GEN_DNS && one->type != GEN_IPADD) continue;
        const ASN1_STRING* const value = one->type == GEN_DNS ? one->d.dNSName : one->d.iPAddress;
        const unsigned char* const bytes = ::ASN1_STRING_get0_data(value);
        const auto size = static_cast<std::size_t>(::ASN1_STRING_length(value));
        if (one->type == GEN_DNS) {
            into.dns_names.emplace_back(reinterpret_cast<const char*>(bytes), size);
            continue;
        }
        if (size != 4 && size != 16) continue;
        os::IpBytes address{};
        std::copy_n(bytes, size, address.begin());
        into.addresses.push_back(os::ip_text(address, size == 16));
    }
    ::GENERAL_NAMES_free(names);
}

void read_uses(const X509* from, Certificate& into) {
    auto* const uses = static_cast<EXTENDED_KEY_USAGE*>(
        ::X509_get_ext_d2i(from, NID_ext_key_usage, nullptr, nullptr));
    for (int i = 0; i < sk_ASN1_OBJECT_num(uses); ++i) {
        const char* const name = ::OBJ_nid2ln(::OBJ_obj2nid(sk_ASN1_OBJECT_value(uses, i)));
        if (name != nullptr) into.uses.emplace_back(name);
    }
    ::EXTENDED_KEY_USAGE_free(uses);
}

int refuse_password(char* /*room*/, int /*size*/, int /*writes*/, void* /*context*/) { return -1; }

}  // namespace

BioPtr reader_of(std::string_view text) {
    return BioPtr{::BIO_new_mem_buf(text.data(), static_cast<int>(text.size()))};
}

std::string text_in(BIO* memory) {
    char* begin = nullptr;
    const long size = ::BIO_get_mem_data(memory, &begin);
    return size <= 0 ? std::string{} : std::string{begin, static_cast<std::size_t>(size)};
}

std::vector<X509Ptr> certificates_in(std::string_view pem) {
    std::vector<X509Ptr> found;
    const BioPtr reader = reader_of(pem);
    while (X509Ptr next{::PEM_read_bio_X509(reader.get(), nullptr, refuse_password, nullptr)})
        found.push_back(std::move(next));
    ::ERR_clear_error();  // OpenSSL reports the end of the input as an error
    return found;
}

KeyPtr key_in(std::string_view pem) {
    const BioPtr reader = reader_of(pem);
    KeyPtr key{::PEM_read_bio_PrivateKey(reader.get(), nullptr, refuse_password, nullptr)};
    ::ERR_clear_error();
    return key;
}

Certificate described(const X509* certificate) {
    Certificate result;
    result.name = common_name(::X509_get_subject_name(certificate));
    result.issuer = common_name(::X509_get_issuer_name(certificate));
    result.serial = serial_of(certificate);
    result.begins = wall_time(::X509_get0_notBefore(certificate));
    result.ends = wall_time(::X509_get0_notAfter(certificate));
    // X509_check_ca takes a non-const pointer because it caches its result in the certificate.
    result.is_authority = ::X509_check_ca(const_cast<X509*>(certificate)) == 1;
    read_names(certificate, result);
    read_uses(certificate, result);
    return result;
}

std::string take_reason() {
    const unsigned long error = ::ERR_peek_last_error();
    const char* const reason = ::ERR_reason_error_string(error);
    ::ERR_clear_error();
    return reason == nullptr ? "unknown reason" : reason;
}

}  // namespace drover::io::openssl

namespace drover::io {

Result<std::vector<Certificate>> read_certificates(std::string_view pem) {
    std::vector<Certificate> certificates;
    for (const auto& one : openssl::certificates_in(pem))
        certificates.push_back(openssl::described(one.get()));
    if (certificates.empty())
        return fail(Errc::invalid_argument, "holds no certificate; a PEM file is expected");
    return certificates;
}

}  // namespace drover::io
