// Holds the internal state of a WebSocket. The state lives on one event loop, which the owning
// server or client runs.
#pragma once

#include <atomic>
#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/websocket/stream.hpp>
#include <deque>
#include <optional>

#include "io/http/web_socket.hpp"
#include "io/tls/socket.hpp"

namespace drover::io {

struct WebSocket::State : std::enable_shared_from_this<WebSocket::State> {
    using Stream = boost::beast::websocket::stream<TlsSocket, false>;

    // Holds the resources that are freed with the connection. Pending operations keep them alive;
    // WebSocket handles do not.
    struct Line {
        explicit Line(TlsSocket socket);
        Stream stream;
        boost::asio::steady_timer pings;
        boost::beast::flat_buffer received;
    };

    State(std::weak_ptr<void> runs_loop, boost::asio::io_context& where, WebSocketHandlers given)
        : owner{std::move(runs_loop)}, loop{where}, handlers{std::move(given)} {}

    // Runs `work` on the event loop, in call order. Callable from any thread.
    void post(std::function<void()> work) const;

    // The following functions must be called on the event loop.
    void opened(std::shared_ptr<Line> with);
    void read();
    void write_next();
    void ping_later();
    void shut();
    void broke(const boost::system::error_code& error);
    void finish(WebSocketEnd end);

    const std::weak_ptr<void> owner;
    boost::asio::io_context& loop;  // valid while owner.lock() succeeds
    std::atomic<std::size_t> waiting = 0;
    std::atomic<bool> refused = false;
    std::atomic<bool> over = false;

    WebSocketHandlers handlers;
    std::function<void()> on_over;  // notifies the owner that the connection has ended
    std::shared_ptr<Line> line;
    std::deque<std::string> messages;
    std::optional<WebSocketEnd> closing;
    bool wants_message = false;
    bool reading = false;
    bool writing = false;
    bool shutting = false;
};

}  // namespace drover::io
