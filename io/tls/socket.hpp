// A connected socket that uses either plaintext or TLS. Asio and Beast use it like any other
// stream, and only on the thread that runs its event loop. This header exposes Asio, so only `io`
// may include it.
//
// OpenSSL reads and writes the socket directly when it is ready. Asio's ssl::stream is not used
// because it keeps 68 KB of buffers per connection, and thousands of blocking queries sit idle.
#pragma once

#include <boost/asio/compose.hpp>
#include <boost/asio/generic/stream_protocol.hpp>
#include <boost/asio/post.hpp>
#include <boost/beast/core/role.hpp>
#include <boost/beast/websocket/teardown.hpp>
#include <memory>
#include <optional>
#include <string>

#include "io/tls/certificate.hpp"
#include "io/tls/credentials.hpp"

struct ssl_st;             // OpenSSL's SSL
struct x509_store_ctx_st;  // OpenSSL's X509_STORE_CTX

namespace drover::io {

enum class TlsSide : std::uint8_t { accepts, dials };

// Specifies how the peer's certificate is verified.
struct PeerRequirements {
    bool certificate = true;       // require a certificate that a trusted CA has signed
    std::string server_name = {};  // DNS name or IP address to match; empty accepts any
};

class TlsSocket {
public:
    using Plain = boost::asio::generic::stream_protocol::socket;
    using executor_type = Plain::executor_type;

    explicit TlsSocket(Plain socket);
    TlsSocket(TlsSocket&&) noexcept = default;
    TlsSocket& operator=(TlsSocket&&) = delete;
    ~TlsSocket() { close(); }

    // Switches the socket to TLS. The next call must be async_handshake.
    void encrypt(const Credentials& credentials, TlsSide side, const PeerRequirements& demands);
    [[nodiscard]] bool is_encrypted() const { return state_->ssl != nullptr; }
    // Peeks at the first received byte and returns whether it starts a TLS handshake.
    [[nodiscard]] bool starts_with_tls();
    // Returns nullopt if the peer presented no certificate.
    [[nodiscard]] std::optional<Certificate> peer_certificate() const;

    // Returns a human-readable explanation of a failed operation.
    [[nodiscard]] std::string reason(const boost::system::error_code& error) const;
    // Whether the handshake failed because the peer appears not to use TLS.
    [[nodiscard]] bool peer_is_plaintext() const { return state_->plaintext_peer; }

    // Reads without blocking. Sets `error` to would_block if no data is available, or to eof at the
    // end of the stream.
    [[nodiscard]] std::size_t read_now(void* room, std::size_t size,
                                       boost::system::error_code& error);
    // Whether the connection is still open and has no data to read.
    [[nodiscard]] bool is_quiet();
    // Sends TLS close_notify. Incoming data can still be read.
    void end();
    // Closes the socket immediately and fails pending operations. Does nothing after a move.
    void close();

    executor_type get_executor() { return state_->socket.get_executor(); }
    Plain& next_layer() { return state_->socket; }
    [[nodiscard]] const Plain& next_layer() const { return state_->socket; }

    template <class Handler>
    void async_handshake(Handler&& handler) {
        run([](State& state) { return state.do_handshake(); },
            [handler = std::forward<Handler>(handler)](const boost::system::error_code& error,
                                                       std::size_t /*size*/) mutable {
                handler(error);
            });
    }
    template <class Buffers, class Handler>
    void async_read_some(const Buffers& buffers, Handler&& handler) {
        if (!is_encrypted())
            return (void)state_->socket.async_read_some(buffers, std::forward<Handler>(handler));
        run([room = first_of<boost::asio::mutable_buffer>(buffers)](
                State& state) { return state.read(room.data(), room.size()); },
            std::forward<Handler>(handler));
    }
    template <class Buffers, class Handler>
    void async_write_some(const Buffers& buffers, Handler&& handler) {
        if (!is_encrypted())
            return (void)state_->socket.async_write_some(buffers, std::forward<Handler>(handler));
        run([bytes = first_of<boost::asio::const_buffer>(buffers)](
                State& state) { return state.write(bytes.data(), bytes.size()); },
            std::forward<Handler>(handler));
    }

private:
    // The result of one attempt: the operation succeeded, failed, or must wait for the socket.
    struct Progress {
        enum class Needs : std::uint8_t { nothing, readable, writable };
        Needs needs{Needs::nothing};
        boost::system::error_code error = {};
        std::size_t size = 0;
    };
    struct State {
        explicit State(Plain plain) : socket{std::move(plain)} {}
        ~State();
        [[nodiscard]] Progress do_handshake();
        [[nodiscard]] Progress drain();
        [[nodiscard]] Progress read(void* room, std::size_t size);
        [[nodiscard]] Progress write(const void* bytes, std::size_t size);
        [[nodiscard]] Progress classify_failure(int result);  // interprets a failed OpenSSL call
        [[nodiscard]] std::string verification_failure() const;
        static int on_verified(int good, x509_store_ctx_st* verification);

        Plain socket;
        ssl_st* ssl = nullptr;
        bool handshake_done = false;
        std::optional<Progress> refusal;  // the handshake error, kept while drain() runs
        bool plaintext_peer = false;
        std::string server_name;
        Certificate refused;  // the certificate in the peer's chain that failed verification
        std::string failure;  // human-readable reason
    };

    template <class Attempt>
    struct Operation {
        std::shared_ptr<State> state;
        Attempt attempt;
        std::optional<Progress> done = {};
        bool has_waited = false;

        template <class Self>
        void operator()(Self& self, const boost::system::error_code& error = {}) {
            if (done) return self.complete(done->error, done->size);
            if (error) return self.complete(error, 0);
            const Progress progress = attempt(*state);
            Plain& socket = state->socket;
            if (progress.needs != Progress::Needs::nothing) {
                has_waited = true;
                const bool reads = progress.needs == Progress::Needs::readable;
                return socket.async_wait(reads ? Plain::wait_read : Plain::wait_write,
                                         std::move(self));
            }
            if (has_waited) return self.complete(progress.error, progress.size);
            done = progress;  // a handler must not run inside the initiating call
            boost::asio::post(socket.get_executor(), std::move(self));
        }
    };
    template <class Attempt, class Handler>
    void run(Attempt attempt, Handler&& handler) {
        boost::asio::async_compose<Handler, void(boost::system::error_code, std::size_t)>(
            Operation<Attempt>{state_, std::move(attempt)}, handler, state_->socket);
    }
    // Returns the first non-empty buffer.
    template <class Buffer, class Buffers>
    static Buffer first_of(const Buffers& buffers) {
        const auto end = boost::asio::buffer_sequence_end(buffers);
        for (auto one = boost::asio::buffer_sequence_begin(buffers); one != end; ++one) {
            const Buffer buffer{*one};
            if (buffer.size() > 0) return buffer;
        }
        return {};
    }

    std::shared_ptr<State> state_;  // shared with pending operations
};

// Beast calls these two functions to close the connection under a WebSocket.
template <class Handler>
void async_teardown(boost::beast::role_type role, TlsSocket& socket, Handler&& handler) {
    socket.end();
    boost::beast::websocket::async_teardown(role, socket.next_layer(),
                                            std::forward<Handler>(handler));
}
inline void teardown(boost::beast::role_type role, TlsSocket& socket,
                     boost::system::error_code& error) {
    socket.end();
    boost::beast::websocket::teardown(role, socket.next_layer(), error);
}

}  // namespace drover::io
