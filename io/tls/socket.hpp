// A connected socket that speaks as it is, or TLS. Asio and Beast read from it and write to it like
// any other stream; all of it lives on the one thread that runs its loop. For the files of this
// folder: it names Asio.
//
// OpenSSL works on the socket itself, and is called when that is ready. Asio's own stream keeps 68
// KB of buffers for each connection, however idle; thousands of blocking queries are idle.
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
struct x509_store_ctx_st;  // and its X509_STORE_CTX

namespace drover::io {

enum class TlsSide : std::uint8_t { accepts, dials };

// What the other side must show.
struct TlsDemands {
    bool certificate = true;       // one that our authorities have signed
    std::string server_name = {};  // which it names, a DNS name or an IP address; empty: any
};

class TlsSocket {
public:
    using Plain = boost::asio::generic::stream_protocol::socket;
    using executor_type = Plain::executor_type;

    explicit TlsSocket(Plain socket);
    TlsSocket(TlsSocket&&) noexcept = default;
    TlsSocket& operator=(TlsSocket&&) = delete;
    ~TlsSocket() { close(); }

    // From now on everything is encrypted, and async_handshake comes first.
    void encrypt(const Credentials& credentials, TlsSide side, const TlsDemands& demands);
    [[nodiscard]] bool is_encrypted() const { return state_->ssl != nullptr; }
    // Whether what has arrived, and stays where it is, begins a conversation in TLS.
    [[nodiscard]] bool is_greeted_in_tls();
    // Of the other side; none where it showed none.
    [[nodiscard]] std::optional<Certificate> peer_certificate() const;

    // Why an operation failed, for people.
    [[nodiscard]] std::string reason(const boost::system::error_code& error) const;
    // The handshake failed because the other side knows no TLS, or seems to.
    [[nodiscard]] bool met_plain_speech() const { return state_->plain_speech; }

    // What has arrived, without waiting: would_block where nothing has, eof at the end.
    [[nodiscard]] std::size_t read_now(void* room, std::size_t size,
                                       boost::system::error_code& error);
    // Nothing has arrived, and the other side is still there.
    [[nodiscard]] bool is_quiet();
    // Tells the other side that all of it was sent; what arrives can still be read.
    void end();
    // At once; what is under way fails. Of a socket that was moved away nothing is left to close.
    void close();

    executor_type get_executor() { return state_->socket.get_executor(); }
    Plain& next_layer() { return state_->socket; }
    [[nodiscard]] const Plain& next_layer() const { return state_->socket; }

    template <class Handler>
    void async_handshake(Handler&& handler) {
        run([](State& state) { return state.shake_hands(); },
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
    // What one try has come to: done, with or without an error, or not before the socket is ready.
    struct Progress {
        enum class Needs : std::uint8_t { nothing, readable, writable };
        Needs needs{Needs::nothing};
        boost::system::error_code error = {};
        std::size_t size = 0;
    };
    struct State {
        explicit State(Plain plain) : socket{std::move(plain)} {}
        ~State();
        [[nodiscard]] Progress shake_hands();
        [[nodiscard]] Progress drain();
        [[nodiscard]] Progress read(void* room, std::size_t size);
        [[nodiscard]] Progress write(const void* bytes, std::size_t size);
        [[nodiscard]] Progress judge(int result);  // of a call of OpenSSL that did not succeed
        [[nodiscard]] std::string verification_failure() const;
        static int on_verified(int good, x509_store_ctx_st* verification);

        Plain socket;
        ssl_st* ssl = nullptr;
        bool shaken = false;
        std::optional<Progress> refusal;  // of the other side's certificate, say; it is being told
        bool plain_speech = false;
        std::string server_name;
        Certificate refused;  // of the other side, or of who has signed its certificate
        std::string failure;  // for people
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
            done = progress;  // no handler runs inside the call that it was given to
            boost::asio::post(socket.get_executor(), std::move(self));
        }
    };
    template <class Attempt, class Handler>
    void run(Attempt attempt, Handler&& handler) {
        boost::asio::async_compose<Handler, void(boost::system::error_code, std::size_t)>(
            Operation<Attempt>{state_, std::move(attempt)}, handler, state_->socket);
    }
    // Empty ones at the beginning count for nothing.
    template <class Buffer, class Buffers>
    static Buffer first_of(const Buffers& buffers) {
        const auto end = boost::asio::buffer_sequence_end(buffers);
        for (auto one = boost::asio::buffer_sequence_begin(buffers); one != end; ++one) {
            const Buffer buffer{*one};
            if (buffer.size() > 0) return buffer;
        }
        return {};
    }

    std::shared_ptr<State> state_;  // operations that are under way hold it as well
};

// How Beast takes leave of the other side of a web socket.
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
