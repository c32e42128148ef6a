// HTTP/1.1 server: keeps connections, holds thousands of idle blocking queries, bounds what it
// reads, and notices when the asker goes away. It knows no route.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "engine/base/result.hpp"
#include "engine/base/time.hpp"
#include "io/http/http.hpp"
#include "io/http/web_socket.hpp"
#include "io/tls/credentials.hpp"

namespace drover::io {

// A body in chunks, for as long as it takes. Copyable, from any thread. When the last copy goes
// without finish(), the connection is cut, so that the asker does not take half for the whole.
class HttpBody {
public:
    // Errc::overloaded: too much is waiting for a slow reader, nothing was taken; try again when
    // told. Errc::not_found: the asker has gone, or the body is finished.
    [[nodiscard]] Result<void> write(std::string chunk) const { return take(chunk); }
    // The same, but a chunk that is refused stays with the caller.
    [[nodiscard]] Result<void> take(std::string& chunk) const;
    // Called each time the waiting bytes have drained after a refused write.
    void on_writable(std::function<void()> callback) const;
    void finish() const;

    struct State;
    explicit HttpBody(std::shared_ptr<State> state) : state_{std::move(state)} {}

private:
    std::shared_ptr<State> state_;
};

// What the header says of a body that the server has not read yet.
struct UnreadBody {
    std::optional<std::uint64_t> bytes;  // none: it comes in chunks
    bool awaits_continue = false;        // the client sends it only after "100 Continue"
};

// Answers one request. Copyable, from any thread; the first answer counts. When the last copy goes
// unanswered, the asker is told 500.
class HttpResponder {
public:
    void respond(HttpResponse response) const;
    // Sends status and headers now and the body as it comes.
    [[nodiscard]] HttpBody stream(unsigned status, HttpFields headers) const;
    // Answers a request for a web socket by opening it. Where the asker has gone by then, only
    // on_disconnect tells.
    [[nodiscard]] WebSocket upgrade(WebSocketHandlers handlers) const;
    // Called once if the asker goes away before the answer, or while it streams.
    void on_disconnect(std::function<void()> callback) const;
    // Runs `work` once this thread has handled the other requests that have arrived. On a thread
    // other than the connection's, it runs at once.
    void defer(std::function<void()> work) const;

    // ---- with HttpServerOptions::defers_bodies

    // None where the request has no body. An answer that comes before the body ends the connection.
    [[nodiscard]] std::optional<UnreadBody> unread_body() const;
    // Reads that body. `then` runs on one of the server's threads unless the client has gone. It
    // gets the body with status 200, or else the status (400, 413, 429) and text to answer with.
    using OnBody = std::function<void(unsigned status, std::string text)>;
    void read_body(std::size_t bytes_max, OnBody then) const;

    struct State;
    explicit HttpResponder(std::shared_ptr<State> state) : state_{std::move(state)} {}

private:
    std::shared_ptr<State> state_;
};

struct HttpServerOptions {
    std::string listen = "127.0.0.1:0";  // "host:port" or "unix:///path"
    std::shared_ptr<const Credentials> tls;  // none: plain HTTP, as on a Unix socket in any case
    bool asks_for_certificates = false;      // with TLS: whoever shows none is turned away
    unsigned threads = 2;
    std::size_t header_bytes_max = std::size_t{64} << 10;  // beyond: 431
    std::size_t body_bytes_max = std::size_t{32} << 20;    // beyond: 413
    // The handler gets a request after its header, and decides whether its body is read.
    bool defers_bodies = false;
    // Of all requests that are not finished; beyond: 429. Small bodies do not count, and neither
    // does one body at a time that may exceed body_bytes_max.
    std::size_t bodies_bytes_max = std::size_t{128} << 20;
    std::size_t stream_bytes_max = std::size_t{1} << 20;   // waiting per streamed body
    std::size_t connections_max = 16384;                   // beyond: closed at once
    std::size_t connections_per_address_max = 0;           // beyond: 429; 0: no limit
    Duration handshake_timeout = std::chrono::seconds{5};  // of TLS
    Duration read_timeout = std::chrono::seconds{30};      // for a request to arrive whole; a
                                                           // second more for each MiB of it
    Duration idle_timeout = std::chrono::minutes{2};       // between requests
    Duration write_timeout = std::chrono::minutes{1};      // for a stalled reader
};

class HttpServer {
public:
    // Runs on one of the server's threads and must not block: hand long work elsewhere, together
    // with the responder.
    using Handler = std::function<void(HttpRequest request, HttpResponder responder)>;

    [[nodiscard]] static Result<std::unique_ptr<HttpServer>> start(HttpServerOptions options,
                                                                   Handler handler);
    // Cuts every connection. No handler runs after it returns.
    ~HttpServer();
    HttpServer(const HttpServer&) = delete;
    HttpServer& operator=(const HttpServer&) = delete;

    // "127.0.0.1:4646", with the port that was chosen.
    [[nodiscard]] std::string address() const;

    // Takes over a listening Unix socket, and serves plain HTTP on it until the result is
    // destroyed. Its connections count as those of one address.
    using Listener = std::shared_ptr<void>;
    [[nodiscard]] Listener add_listener(int socket, const std::string& name);

    struct Impl;

private:
    explicit HttpServer(std::shared_ptr<Impl> impl);
    std::shared_ptr<Impl> impl_;
};

}  // namespace drover::io
