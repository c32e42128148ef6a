// A WebSocket connection that sends and receives whole messages. A server creates one with
// HttpResponder::upgrade, and a client with WebSocketClient.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "engine/base/result.hpp"

namespace drover::io {

struct WebSocketEnd {
    std::uint16_t code{};  // close code of RFC 6455; 1006 means that the connection was lost
    std::string reason;
};

// Handlers run on the connection's thread and must not block.
struct WebSocketHandlers {
    // Called once per call of next(), so a slow receiver applies backpressure to the sender.
    std::function<void(std::string message)> on_message;
    // Called after a rejected write, once the send queue has drained.
    std::function<void()> on_writable;
    // Called last, whatever ended the connection.
    std::function<void(WebSocketEnd end)> on_end;
};

// A copyable, thread-safe handle. Operations on a closed socket have no effect.
class WebSocket {
public:
    // Queues a message. Returns Errc::overloaded if the send queue is full (retry after
    // on_writable), or Errc::not_found if the socket is closed.
    [[nodiscard]] Result<void> write(std::string message) const;
    void next() const;
    // Closes the socket after the queued messages are sent. The reason is truncated to 123 bytes.
    void close(std::uint16_t code, std::string reason) const;

    struct State;
    explicit WebSocket(std::shared_ptr<State> state) : state_{std::move(state)} {}

private:
    std::shared_ptr<State> state_;
};

constexpr std::size_t web_socket_message_max = std::size_t{4} << 20;
constexpr std::size_t web_socket_waiting_max = std::size_t{1} << 20;  // send queue limit, in bytes

}  // namespace drover::io
