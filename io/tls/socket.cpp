#include "io/tls/socket.hpp"

#include <openssl/err.h>
#include <openssl/sslerr.h>
#include <openssl/x509v3.h>

#include <array>
#include <boost/asio/ip/address.hpp>
#include <cerrno>

#include "io/os/socket.hpp"
#include "io/tls/openssl.hpp"

namespace drover::io {
namespace {

using boost::system::error_code;
constexpr std::uint8_t tls_handshake_record = 22;

int number_of(TlsSocket::Plain& socket) { return static_cast<int>(socket.native_handle()); }

// ---- A custom BIO, because OpenSSL's socket BIO raises SIGPIPE if the peer has disconnected.

TlsSocket::Plain& socket_of(BIO* bio) {
    return *static_cast<TlsSocket::Plain*>(::BIO_get_data(bio));
}

int after_call(BIO* bio, ssize_t result, int retry) {
    ::BIO_clear_retry_flags(bio);
    if (result < 0 && (errno == EAGAIN || errno == EWOULDBLOCK || errno == EINTR))
        ::BIO_set_flags(bio, retry | BIO_FLAGS_SHOULD_RETRY);
    return static_cast<int>(result);
}
int receive(BIO* bio, char* room, int size) {
    const ssize_t got =
        os::receive_now(number_of(socket_of(bio)), room, static_cast<std::size_t>(size));
    return after_call(bio, got, BIO_FLAGS_READ);
}
int transmit(BIO* bio, const char* bytes, int size) {
    const ssize_t sent =
        os::send_now(number_of(socket_of(bio)), bytes, static_cast<std::size_t>(size));
    return after_call(bio, sent, BIO_FLAGS_WRITE);
}
long control(BIO* /*bio*/, int command, long /*number*/, void* /*pointer*/) {
    return command == BIO_CTRL_FLUSH ? 1 : 0;
}

BIO* make_bio(TlsSocket::Plain& socket) {
    static BIO_METHOD* const method = [] {
        BIO_METHOD* const made =
            ::BIO_meth_new(BIO_get_new_index() | BIO_TYPE_SOURCE_SINK, "socket");
        ::BIO_meth_set_read(made, receive);
        ::BIO_meth_set_write(made, transmit);
        ::BIO_meth_set_ctrl(made, control);
        return made;
    }();
    BIO* const bio = ::BIO_new(method);
    ::BIO_set_data(bio, &socket);
    ::BIO_set_init(bio, 1);
    return bio;
}

// Clears stale errors, so that OpenSSL's error queue and errno describe the next call only.
void clear_errors() {
    // clearing is slow even if the queue is empty
    if (::ERR_peek_error() != 0) ::ERR_clear_error();
    errno = 0;
}

// ---- Error messages

// Explains the TLS alert with which the peer rejected the connection.
std::string describe_alert(int reason) {
    const std::string refused = "the other side refuses this one's certificate: ";
    switch (reason) {
        case SSL_R_TLSV1_ALERT_UNKNOWN_CA:
            return refused + "it is signed by a CA that the peer does not trust";
        case SSL_R_SSLV3_ALERT_CERTIFICATE_EXPIRED:
            return refused + "it has expired";
        case SSL_R_SSLV3_ALERT_CERTIFICATE_REVOKED:
            return refused + "it is revoked";
        case SSL_R_SSLV3_ALERT_BAD_CERTIFICATE:
        case SSL_R_SSLV3_ALERT_UNSUPPORTED_CERTIFICATE:
        case SSL_R_SSLV3_ALERT_CERTIFICATE_UNKNOWN:
            return refused + "it is not valid for this purpose";
        case SSL_R_TLSV13_ALERT_CERTIFICATE_REQUIRED:
        case SSL_R_SSLV3_ALERT_HANDSHAKE_FAILURE:
            return "the other side wants a certificate, or no version or cipher suite is common to "
                   "both";
        case SSL_R_TLSV1_ALERT_PROTOCOL_VERSION:
            return "the peer requires a different TLS version";
        default:
            return {};
    }
}

std::string listed(const Certificate& certificate) {
    std::string names;
    for (const auto* const some : {&certificate.dns_names, &certificate.addresses}) {
        for (const auto& one : *some) names += (names.empty() ? "" : ", ") + one;
    }
    return names.empty() ? "nobody" : names;
}

}  // namespace

// ---- TlsSocket::State

TlsSocket::State::~State() {
    // The SSL object refers to the socket, so it is freed first.
    if (ssl != nullptr) ::SSL_free(ssl);
}

TlsSocket::Progress TlsSocket::State::do_handshake() {
    if (!socket.is_open()) return {.error = boost::asio::error::operation_aborted};
    if (refusal) return drain();
    clear_errors();
    const int result = ::SSL_do_handshake(ssl);
    handshake_done = result == 1;
    if (handshake_done) return {};
    Progress progress = classify_failure(result);
    if (progress.error == boost::asio::error::eof ||
        progress.error == boost::asio::error::connection_reset) {
        plaintext_peer = true;
        failure = "the other side hung up when it was spoken to in TLS; it may not use it";
    } else if (progress.error && ::SSL_is_server(ssl) == 1) {
        error_code ignored;
        socket.shutdown(Plain::shutdown_send, ignored);
        refusal = progress;
        return drain();
    }
    return progress;
}

// Discards input until the rejected client disconnects. Closing a socket with unread data resets
// the connection, which could destroy the alert that tells the client why it was rejected.
TlsSocket::Progress TlsSocket::State::drain() {
    std::array<char, 4096> forgotten;
    ssize_t got = 0;
    do got = os::receive_now(number_of(socket), forgotten.data(), forgotten.size());
    while (got > 0 || (got < 0 && errno == EINTR));
    const bool may_come = got < 0 && (errno == EAGAIN || errno == EWOULDBLOCK);
    return may_come ? Progress{.needs = Progress::Needs::readable} : *refusal;
}

TlsSocket::Progress TlsSocket::State::read(void* room, std::size_t size) {
    if (!socket.is_open()) return {.error = boost::asio::error::operation_aborted};
    if (size == 0) return {};
    clear_errors();
    std::size_t got = 0;
    const int result = ::SSL_read_ex(ssl, room, size, &got);
    if (result == 1) return {.size = got};
    return classify_failure(result);
}

// Writes TLS records until all bytes are sent or the socket would block.
TlsSocket::Progress TlsSocket::State::write(const void* bytes, std::size_t size) {
    if (!socket.is_open()) return {.error = boost::asio::error::operation_aborted};
    std::size_t written = 0;
    while (written < size) {
        clear_errors();
        std::size_t taken = 0;
        const int result =
            ::SSL_write_ex(ssl, static_cast<const char*>(bytes) + written, size - written, &taken);
        if (result != 1) {
            // Part of a record may have been sent. OpenSSL requires the retry to pass the same
            // bytes, which callers do.
            const Progress progress = classify_failure(result);
            if (written > 0 && !progress.error) break;
            return progress;
        }
        written += taken;
    }
    return {.size = written};
}

TlsSocket::Progress TlsSocket::State::classify_failure(int result) {
    const int system_error = errno == 0 ? 0 : os::last_socket_error();
    switch (::SSL_get_error(ssl, result)) {
        case SSL_ERROR_WANT_READ:
            return {.needs = Progress::Needs::readable};
        case SSL_ERROR_WANT_WRITE:
            return {.needs = Progress::Needs::writable};
        case SSL_ERROR_ZERO_RETURN:
            return {.error = boost::asio::error::eof};
        case SSL_ERROR_SYSCALL:  // without close_notify, the data may be truncated
            if (system_error == 0 || ::ERR_peek_error() != 0) break;
            return {.error = error_code{system_error, boost::system::system_category()}};
        default:
            break;
    }
    const int reason = ERR_GET_REASON(::ERR_peek_last_error());
    if (::ERR_peek_last_error() == 0 || reason == SSL_R_UNEXPECTED_EOF_WHILE_READING)
        return {.error = boost::asio::error::connection_reset};
    plaintext_peer =
        !handshake_done && (reason == SSL_R_WRONG_VERSION_NUMBER || reason == SSL_R_HTTP_REQUEST ||
                            reason == SSL_R_UNKNOWN_PROTOCOL);
    failure = describe_alert(reason);
    if (plaintext_peer) failure = "the other side does not speak TLS";
    if (reason == SSL_R_CERTIFICATE_VERIFY_FAILED) failure = verification_failure();
    const std::string openssl_reason = openssl::take_reason();
    if (failure.empty()) failure = "TLS: " + openssl_reason;
    return {.error = make_error_code(boost::system::errc::protocol_error)};
}

// Saves the rejected certificate for the error message, because OpenSSL does not keep it.
int TlsSocket::State::on_verified(int good, X509_STORE_CTX* verification) {
    if (good == 1) return 1;
    // A CA need not have a CRL. An expired CRL still applies and does not fail the handshake.
    const int why = ::X509_STORE_CTX_get_error(verification);
    if (why == X509_V_ERR_UNABLE_TO_GET_CRL || why == X509_V_ERR_CRL_HAS_EXPIRED ||
        why == X509_V_ERR_CRL_NOT_YET_VALID) {
        ::X509_STORE_CTX_set_error(verification, X509_V_OK);
        return 1;
    }
    auto* const ssl = static_cast<SSL*>(
        ::X509_STORE_CTX_get_ex_data(verification, ::SSL_get_ex_data_X509_STORE_CTX_idx()));
    const X509* const shown = ::X509_STORE_CTX_get_current_cert(verification);
    if (shown != nullptr)
        static_cast<State*>(SSL_get_app_data(ssl))->refused = openssl::described(shown);
    return 0;
}

std::string TlsSocket::State::verification_failure() const {
    const long why = ::SSL_get_verify_result(ssl);
    const std::string whose = "the certificate of the other side";
    switch (why) {
        case X509_V_ERR_HOSTNAME_MISMATCH:
        case X509_V_ERR_IP_ADDRESS_MISMATCH:
            return whose + " names " + listed(refused) + ", and not " + server_name;
        case X509_V_ERR_CERT_HAS_EXPIRED:
            return whose + " has expired";
        case X509_V_ERR_CERT_REVOKED:
            return whose + " is revoked";
        case X509_V_ERR_CERT_NOT_YET_VALID:
            return whose + " is not valid yet; compare the clocks of the two machines";
        case X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT:
        case X509_V_ERR_SELF_SIGNED_CERT_IN_CHAIN:
        case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY:
        case X509_V_ERR_UNABLE_TO_VERIFY_LEAF_SIGNATURE:
        case X509_V_ERR_CERT_SIGNATURE_FAILURE:
            return whose + " is signed by a CA that this side does not believe";
        default:
            return whose + " is refused: " + ::X509_verify_cert_error_string(why);
    }
}

// ---- TlsSocket

TlsSocket::TlsSocket(Plain socket) : state_{std::make_shared<State>(std::move(socket))} {}

void TlsSocket::close() {
    if (state_ == nullptr) return;
    error_code ignored;
    state_->socket.close(ignored);
}

void TlsSocket::encrypt(const Credentials& credentials, TlsSide side,
                        const PeerRequirements& demands) {
    SSL* const ssl = state_->ssl = ::SSL_new(credentials.context().get());
    BIO* const bio = make_bio(state_->socket);
    ::SSL_set_bio(ssl, bio, bio);
    const int accepting = SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT;
    SSL_set_app_data(ssl, state_.get());
    ::SSL_set_verify(ssl, demands.certificate ? accepting : SSL_VERIFY_NONE,
                     demands.certificate ? State::on_verified : nullptr);
    if (side == TlsSide::accepts) return ::SSL_set_accept_state(ssl);
    ::SSL_set_connect_state(ssl);
    state_->server_name = demands.server_name;
    if (demands.server_name.empty()) return;
    const char* const name = demands.server_name.c_str();
    error_code is_name;
    (void)boost::asio::ip::make_address(demands.server_name, is_name);
    if (is_name) {
        ::SSL_set_tlsext_host_name(ssl, name);
        ::SSL_set1_host(ssl, name);
    } else {
        ::X509_VERIFY_PARAM_set1_ip_asc(::SSL_get0_param(ssl), name);
    }
}

bool TlsSocket::starts_with_tls() {
    std::uint8_t first = 0;
    const ssize_t got = os::peek_now(number_of(state_->socket), &first, 1);
    return got == 1 && first == tls_handshake_record;
}

std::optional<Certificate> TlsSocket::peer_certificate() const {
    if (!is_encrypted()) return std::nullopt;
    const openssl::X509Ptr shown{::SSL_get1_peer_certificate(state_->ssl)};
    return shown ? std::optional{openssl::described(shown.get())} : std::nullopt;
}

std::string TlsSocket::reason(const error_code& error) const {
    if (state_->failure.empty()) return error.message();
    return state_->failure;
}

std::size_t TlsSocket::read_now(void* room, std::size_t size, error_code& error) {
    error = {};
    if (is_encrypted()) {
        const Progress progress = state_->read(room, size);
        error = progress.error;
        if (progress.needs != Progress::Needs::nothing) error = boost::asio::error::would_block;
        return progress.size;
    }
    const ssize_t got = os::receive_now(number_of(state_->socket), room, size);
    if (got > 0) return static_cast<std::size_t>(got);
    error = error_code{os::last_socket_error(), boost::system::system_category()};
    if (got == 0) error = boost::asio::error::eof;
    if (error == boost::asio::error::interrupted) error = boost::asio::error::would_block;
    return 0;
}

bool TlsSocket::is_quiet() {
    char byte = 0;
    if (is_encrypted()) {
        clear_errors();
        const int result = ::SSL_peek(state_->ssl, &byte, 1);
        return result <= 0 && state_->classify_failure(result).needs != Progress::Needs::nothing;
    }
    const ssize_t got = os::peek_now(number_of(state_->socket), &byte, 1);
    return got < 0 && (errno == EAGAIN || errno == EWOULDBLOCK);
}

void TlsSocket::end() {
    if (!is_encrypted() || !state_->handshake_done || !state_->socket.is_open()) return;
    (void)::SSL_shutdown(state_->ssl);
    ::ERR_clear_error();
}

}  // namespace drover::io
