// A web socket: whole messages in both directions, over a connection that began as an HTTP request.
// HttpResponder::upgrade makes one of a request, WebSocketClient asks for one.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "engine/base/result.hpp"

namespace drover::io {

struct WebSocketEnd {
    std::uint16_t code{};  // as in RFC 6455; 1006: the connection broke
    std::string reason;
};

// Called on the thread of the connection, and must not block.
struct WebSocketHandlers {
    // The next message comes only after next(): a slow receiver slows the sender down.
    std::function<void(std::string message)> on_message;
    // Everything written so far has left after a write was refused.
    std::function<void()> on_writable;
    // Last call, however it ended.
    std::function<void(WebSocketEnd end)> on_end;
};

// Copyable, from any thread; operations on one that has ended do nothing.
class WebSocket {
public:
    // Errc::overloaded: too much waits for a slow reader, nothing was taken; try again when told.
    // Errc::not_found: it has ended.
    [[nodiscard]] Result<void> write(std::string message) const;
    void next() const;
    // After what was written. Of the reason, the first 123 bytes arrive.
    void close(std::uint16_t code, std::string reason) const;

    struct State;
    explicit WebSocket(std::shared_ptr<State> state) : state_{std::move(state)} {}

private:
    std::shared_ptr<State> state_;
};

constexpr std::size_t web_socket_message_max = std::size_t{4} << 20;
constexpr std::size_t web_socket_waiting_max = std::size_t{1} << 20;  // written, and not yet sent

}  // namespace drover::io
