#include "io/http/web_socket.hpp"

#include <boost/asio/post.hpp>

#include "io/http/web_socket_state.hpp"

namespace drover::io {
namespace {

namespace asio = boost::asio;
namespace websocket = boost::beast::websocket;
using boost::system::error_code;

// Keepalives detect a dead peer even while nothing is being read. They are unsolicited pongs, not
// pings: a ping must be answered before reading continues, which would deadlock if both sides were
// blocked writing.
constexpr auto ping_interval = std::chrono::seconds{5};
constexpr auto handshake_timeout = std::chrono::seconds{10};
constexpr std::size_t write_buffer_size = std::size_t{64} << 10;

}  // namespace

WebSocket::State::Line::Line(TlsSocket socket)
    : stream{std::move(socket)}, pings{stream.get_executor()} {
    stream.set_option(
        websocket::stream_base::timeout{handshake_timeout, websocket::stream_base::none(), false});
    stream.read_message_max(web_socket_message_max);
    stream.auto_fragment(false);
    stream.write_buffer_bytes(write_buffer_size);
    stream.text(true);
}

// ---- WebSocket: callable from any thread

void WebSocket::State::post(std::function<void()> work) const {
    if (const std::shared_ptr<void> alive = owner.lock()) asio::post(loop, std::move(work));
}

Result<void> WebSocket::write(std::string message) const {
    if (state_->over) return fail(Errc::not_found, "the web socket is closed");
    const std::size_t size = message.size();
    const std::size_t before = state_->waiting.fetch_add(size);
    if (before > 0 && before + size > web_socket_waiting_max) {
        state_->refused = true;
        state_->waiting -= size;
        // The queue may have drained meanwhile, in which case nothing else would call on_writable.
        state_->post([state = state_] { state->write_next(); });
        return fail(Errc::overloaded,
                    "the reader is slow: " + std::to_string(before) + " bytes already wait for it");
    }
    state_->post([state = state_, message = std::move(message)]() mutable {
        if (state->over) return;
        state->messages.push_back(std::move(message));
        state->write_next();
    });
    return {};
}

void WebSocket::next() const {
    state_->post([state = state_] {
        state->wants_message = true;
        state->read();
    });
}

void WebSocket::close(std::uint16_t code, std::string reason) const {
    state_->post([state = state_, end = WebSocketEnd{code, std::move(reason)}]() mutable {
        if (!state->closing) state->closing = std::move(end);
        state->write_next();
    });
}

// ---- WebSocket::State: runs on the event loop

void WebSocket::State::opened(std::shared_ptr<Line> with) {
    if (over) return;
    line = std::move(with);
    ping_later();
    read();
    write_next();
}

void WebSocket::State::read() {
    if (over || !line || !wants_message || reading || shutting) return;
    wants_message = false;
    reading = true;
    line->stream.async_read(line->received, [self = shared_from_this(), on = line](
                                                const error_code& error, std::size_t) {
        self->reading = false;
        if (self->over) return;
        if (error) return self->broke(error);
        std::string message{static_cast<const char*>(on->received.data().data()),
                            on->received.size()};
        on->received.consume(on->received.size());
        if (self->handlers.on_message) self->handlers.on_message(std::move(message));
    });
}

void WebSocket::State::write_next() {
    if (over || !line || writing || shutting) return;
    if (messages.empty()) {
        if (refused.exchange(false) && handlers.on_writable) handlers.on_writable();
        if (closing && messages.empty() && !writing) shut();
        return;
    }
    writing = true;
    line->stream.async_write(
        asio::buffer(messages.front()),
        [self = shared_from_this(), on = line](const error_code& error, std::size_t) {
            self->writing = false;
            if (self->over) return self->messages.clear();
            if (error) return self->broke(error);
            self->waiting -= self->messages.front().size();
            self->messages.pop_front();
            self->write_next();
        });
}

void WebSocket::State::ping_later() {
    line->pings.expires_after(ping_interval);
    line->pings.async_wait([self = shared_from_this(), on = line](const error_code& stopped) {
        if (stopped || self->over || self->shutting) return;
        on->stream.async_pong({}, [self, on](const error_code& error) {
            if (self->over || self->shutting) return;
            if (error) return self->broke(error);
            self->ping_later();
        });
    });
}

void WebSocket::State::shut() {
    shutting = true;
    websocket::close_reason reason{static_cast<websocket::close_code>(closing->code)};
    const std::string& text = closing->reason;
    std::size_t size = std::min(text.size(), reason.reason.max_size());
    // Do not split a UTF-8 character.
    while (size > 0 && size < text.size() && (text[size] & 0xc0) == 0x80) --size;
    reason.reason.assign(text.data(), size);
    line->stream.async_close(reason, [self = shared_from_this(), on = line](const error_code&) {
        self->finish(*self->closing);
    });
}

void WebSocket::State::broke(const error_code& error) {
    if (shutting) return;  // the close handshake calls finish()
    if (error != websocket::error::closed) return finish({1006, error.message()});
    const websocket::close_reason received = line->stream.reason();
    finish({received.code, std::string{received.reason.data(), received.reason.size()}});
}

void WebSocket::State::finish(WebSocketEnd end) {
    if (over.exchange(true)) return;
    const std::shared_ptr<State> self = shared_from_this();
    if (const auto ended = std::exchange(line, nullptr)) {
        ended->pings.cancel();
        ended->stream.next_layer().close();
    }
    if (!writing) messages.clear();
    const WebSocketHandlers received = std::exchange(handlers, {});
    if (received.on_end) received.on_end(std::move(end));
    if (const auto after = std::exchange(on_over, nullptr)) after();
}

}  // namespace drover::io
