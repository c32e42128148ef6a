// The HTTP server's outside: listening, spreading connections over loops, and the handles by which
// other threads answer.
#include "io/http/http_server.hpp"

#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/local/stream_protocol.hpp>
#include <boost/asio/post.hpp>
#include <filesystem>

#include "engine/base/ensure.hpp"
#include "io/http/http_session.hpp"
#include "io/http/web_socket_state.hpp"
#include "io/net/listen.hpp"
#include "io/os/process.hpp"
#include "io/os/socket.hpp"

namespace drover::io {
namespace {

using Tcp = asio::ip::tcp;
using Unix = asio::local::stream_protocol;

constexpr std::string_view unix_scheme = "unix://";
// The limit of connections bounds the sum of bodies up to this size.
constexpr std::size_t small_body_bytes = std::size_t{96} << 10;

tl::unexpected<Error> listen_error(const std::string& where, const std::string& why) {
    return fail(Errc::internal,
                "cannot listen on " + where + ": " + why + "; choose another address or port");
}

struct Remote {
    std::string text;
    asio::ip::address address = asio::ip::address_v4::loopback();
};
Remote remote_of(Tcp::socket& socket) {
    boost::system::error_code ignored;
    socket.set_option(Tcp::no_delay{true}, ignored);
    const Tcp::endpoint peer = socket.remote_endpoint(ignored);
    return ignored ? Remote{} : Remote{text_of(peer), peer.address()};
}

template <class Protocol>
struct Listening : Protocol::acceptor {
    explicit Listening(asio::io_context& loop) : Protocol::acceptor{loop}, pause{loop} {}
    void stop() {
        boost::system::error_code ignored;
        this->close(ignored);
        pause.cancel();
    }

    asio::steady_timer pause;
    Remote remote;  // of every connection to a Unix socket
};

// Connections must leave files to the rest of the process: a server that cannot open its log halts.
std::size_t connections_affordable() {
    const auto files = os::open_files_max();
    return files ? *files - *files / 4 : SIZE_MAX;
}

}  // namespace

struct HttpServer::Impl::Listeners {
    explicit Listeners(asio::io_context& loop) : tcp{loop}, local{loop} {}
    Listening<Tcp> tcp;
    Listening<Unix> local;
    std::set<std::shared_ptr<Listening<Unix>>> added;
};

HttpServer::Impl::Impl(HttpServerOptions chosen, Handler given)
    : options{std::move(chosen)},
      seats{options.connections_per_address_max},
      handler{std::move(given)} {
    for (unsigned i = 0; i < std::max(1U, options.threads); ++i) {
        loops.push_back(std::make_unique<SessionThread>());
    }
    options.connections_max = std::min(options.connections_max, connections_affordable());
    listeners = std::make_shared<Listeners>(loops.front()->context);
}

Result<void> HttpServer::Impl::listen() {
    if (options.listen.starts_with(unix_scheme)) {
        const std::string path = options.listen.substr(unix_scheme.size());
        std::error_code ignored;  // a socket that an earlier agent left behind
        if (std::filesystem::is_socket(path, ignored)) std::filesystem::remove(path, ignored);
        if (path.size() >= 108) return listen_error(options.listen, "the path is too long");
        boost::system::error_code error;
        Unix::acceptor& acceptor = listeners->local;
        acceptor.open(Unix{}, error);
        if (!error) acceptor.bind(Unix::endpoint{path}, error);
        if (!error) acceptor.listen(asio::socket_base::max_listen_connections, error);
        if (error) return listen_error(options.listen, error.message());
        address = options.listen;
        accept(std::shared_ptr<Listening<Unix>>{listeners, &listeners->local});
        return {};
    }
    if (auto listening = listen_on(listeners->tcp, options.listen); !listening) return listening;
    address = text_of(listeners->tcp.local_endpoint());
    accept(std::shared_ptr<Listening<Tcp>>{listeners, &listeners->tcp});
    return {};
}

template <class Acceptor>
void HttpServer::Impl::accept(const std::shared_ptr<Acceptor>& acceptor) {
    SessionThread& loop = *loops[next_loop++ % loops.size()];
    const auto socket = std::make_shared<typename Acceptor::protocol_type::socket>(loop.context);
    acceptor->async_accept(*socket, [this, acceptor, &loop,
                                     socket](const boost::system::error_code& error) {
        if (stopping || !acceptor->is_open()) return;
        if (error) {  // out of descriptors, most likely: more come when others close
            acceptor->pause.expires_after(std::chrono::milliseconds{50});
            acceptor->pause.async_wait([this, acceptor](const boost::system::error_code& stop) {
                if (!stop && !stopping) accept(acceptor);
            });
            return;
        }
        if (connection_count < options.connections_max) {
            ++connection_count;
            asio::post(loop.context, [this, &loop, socket, remote = acceptor->remote]() mutable {
                if constexpr (std::is_same_v<Acceptor, Listening<Tcp>>) remote = remote_of(*socket);
                admit(loop, HttpSocket{std::move(*socket)}, std::move(remote.text), remote.address);
            });
        }
        accept(acceptor);
    });
}

void HttpServer::Impl::admit(SessionThread& loop, HttpSocket socket, std::string remote,
                             const asio::ip::address& from) {
    if (loop.stopping) return;
    ConnectionLimit::Slot seat = seats.take(from);
    const bool is_local =
        options.listen.starts_with(unix_scheme) || remote.starts_with(HttpRequest::added_listener);
    const bool is_surplus = seat == nullptr;
    if (is_surplus) seat = refusals.take(from);
    const auto session = std::make_shared<HttpSession>(*this, loop, std::move(socket),
                                                       std::move(remote), std::move(seat));
    loop.sessions.insert(session);
    session->start(options.tls != nullptr && !is_local, is_surplus);
}

void HttpServer::Impl::shut_down() {
    stopping = true;
    asio::post(loops.front()->context, [this] {
        listeners->tcp.stop();
        listeners->local.stop();
        for (const auto& one : listeners->added) one->stop();
    });
    for (const auto& loop : loops) {
        asio::post(loop->context, [each = loop.get()] {
            each->stopping = true;
            for (const auto& session : std::set<std::shared_ptr<HttpSession>>{each->sessions}) {
                session->shut_down();
            }
            each->guard.reset();
        });
    }
    for (const auto& loop : loops) {
        if (loop->thread.joinable()) loop->thread.join();
    }
}

// ---- handles

// Runs on the session's loop, unless the session has ended or moved on to another request.
void HttpExchange::post(std::function<void(HttpSession& session)> work) const {
    const std::shared_ptr<HttpServer::Impl> alive = server.lock();
    if (!alive) return;
    asio::post(loop->context, [weak = session, asked = turn, work = std::move(work)] {
        const std::shared_ptr<HttpSession> open = weak.lock();
        if (open && open->turn() == asked) work(*open);
    });
}

namespace {

// Its responses are sent right after it. Posting them would cost a poll of all sockets first.
struct DeferredWork {
    const SessionThread* loop;
    std::vector<std::pair<std::shared_ptr<HttpExchange>, HttpResponse>> responses;
};
thread_local DeferredWork* deferred_work = nullptr;

}  // namespace

void HttpResponder::defer(std::function<void()> work) const {
    const HttpExchange& exchange = *state_->exchange;
    if (const auto alive = exchange.server.lock();
        alive && exchange.loop->context.get_executor().running_in_this_thread())
        return asio::post(exchange.loop->context, [loop = exchange.loop, work = std::move(work)] {
            DeferredWork deferred{loop, {}};
            deferred_work = &deferred;
            work();
            deferred_work = nullptr;
            for (auto& [answered, response] : deferred.responses) {
                const std::shared_ptr<HttpSession> open = answered->session.lock();
                if (open && open->turn() == answered->turn) open->answer(std::move(response));
            }
        });
    work();
}

void HttpResponder::respond(HttpResponse response) const {
    if (state_->exchange->answered.exchange(true)) return;
    state_->exchange->has_whole_response = true;
    if (deferred_work != nullptr && deferred_work->loop == state_->exchange->loop) {
        deferred_work->responses.emplace_back(state_->exchange, std::move(response));
        return;
    }
    state_->exchange->post([response = std::move(response)](HttpSession& session) mutable {
        session.answer(std::move(response));
    });
}

HttpBody HttpResponder::stream(unsigned status, HttpFields headers) const {
    const auto body = std::make_shared<HttpBody::State>();
    body->exchange = state_->exchange;
    if (const auto server = state_->exchange->server.lock()) {
        body->waiting_max = server->options.stream_bytes_max;
    }
    if (state_->exchange->answered.exchange(true)) {
        body->finished = true;  // an answer was already given: this one leads nowhere
        return HttpBody{body};
    }
    state_->exchange->post([status, headers = std::move(headers),
                            weak = std::weak_ptr<HttpBody::State>{body}](HttpSession& session) {
        session.begin_stream(status, headers, weak);
    });
    return HttpBody{body};
}

WebSocket HttpResponder::upgrade(WebSocketHandlers handlers) const {
    const std::shared_ptr<HttpExchange> exchange = state_->exchange;
    const auto web_socket = std::make_shared<WebSocket::State>(
        exchange->server, exchange->loop->context, std::move(handlers));
    if (exchange->answered.exchange(true)) {
        web_socket->over = true;  // an answer was already given: this one leads nowhere
        return WebSocket{web_socket};
    }
    exchange->post([web_socket](HttpSession& session) { session.upgrade(web_socket); });
    return WebSocket{web_socket};
}

// Every callback is told, and one that comes when the asker has gone already, at once.
void HttpResponder::on_disconnect(std::function<void()> callback) const {
    const std::shared_ptr<HttpExchange> exchange = state_->exchange;
    const std::shared_ptr<HttpServer::Impl> alive = exchange->server.lock();
    if (!alive) return;
    asio::post(exchange->loop->context, [exchange, callback = std::move(callback)]() mutable {
        if (!exchange->gone) {
            exchange->on_disconnect.push_back(std::move(callback));
        } else if (exchange->disconnected) {
            callback();
        }
    });
}

std::optional<UnreadBody> HttpResponder::unread_body() const { return state_->unread; }

void HttpResponder::read_body(std::size_t bytes_max, OnBody then) const {
    state_->exchange->post(
        [state = state_, bytes_max, then = std::move(then)](HttpSession& session) mutable {
            session.read_body({std::move(state), bytes_max, std::move(then)});
        });
}

bool HttpResponder::State::hold(std::size_t bytes, const HttpServerOptions& options) {
    body_bytes = bytes;
    if (bytes <= std::max(small_body_bytes, held_bytes) || holds_huge) return true;
    if (bytes > options.body_bytes_max) {
        holds_huge = !bodies->has_huge.exchange(true);
        return holds_huge;
    }
    const std::size_t more = bytes - held_bytes;
    if (bodies->bytes.fetch_add(more) + more > options.bodies_bytes_max) {
        bodies->bytes -= more;
        return false;
    }
    held_bytes = bytes;
    return true;
}

HttpResponder::State::~State() {
    bodies->bytes -= held_bytes;
    if (holds_huge) bodies->has_huge = false;
    if (exchange->answered.exchange(true)) return;
    exchange->post([](HttpSession& session) {
        session.answer({500, {}, "the request was dropped without an answer"});
    });
}

Result<void> HttpBody::take(std::string& chunk) const {
    if (state_->finished || state_->exchange->gone) {
        return fail(Errc::not_found, "the client has disconnected");
    }
    const std::size_t size = chunk.size();
    if (size == 0) return {};  // an empty chunk would mean the end
    const std::size_t before = state_->waiting.fetch_add(size);
    if (before > 0 && before + size > state_->waiting_max) {
        state_->refused = true;
        state_->waiting -= size;
        // It may all have drained in between: then nobody else would tell of it.
        state_->exchange->post([state = state_](HttpSession&) {
            if (state->waiting == 0 && state->refused.exchange(false) && state->on_writable) {
                state->on_writable();
            }
        });
        return fail(Errc::overloaded,
                    "the reader is slow: " + std::to_string(before) + " bytes already wait for it");
    }
    state_->exchange->post([chunk = std::move(chunk)](HttpSession& session) mutable {
        session.stream(std::move(chunk));
    });
    return {};
}

void HttpBody::on_writable(std::function<void()> callback) const {
    state_->exchange->post([state = state_, callback = std::move(callback)](HttpSession&) mutable {
        if (!state->exchange->gone) state->on_writable = std::move(callback);
    });
}

void HttpBody::finish() const {
    if (state_->finished.exchange(true)) return;
    state_->exchange->post([](HttpSession& session) { session.end_stream(); });
}

HttpBody::State::~State() {
    if (finished.exchange(true)) return;
    exchange->post([](HttpSession& session) { session.close(); });
}

// ---- the public face

HttpServer::HttpServer(std::shared_ptr<Impl> impl) : impl_{std::move(impl)} {}

Result<std::unique_ptr<HttpServer>> HttpServer::start(HttpServerOptions options, Handler handler) {
    auto impl = std::make_shared<Impl>(std::move(options), std::move(handler));
    if (const Result<void> listening = impl->listen(); !listening) {
        return tl::unexpected<Error>{listening.error()};
    }
    for (const auto& loop : impl->loops) {
        loop->thread = std::thread{[each = loop.get()] { each->context.run(); }};
    }
    return std::unique_ptr<HttpServer>{new HttpServer{std::move(impl)}};
}

HttpServer::~HttpServer() {
    for (const auto& loop : impl_->loops) {
        ENSURE(std::this_thread::get_id() != loop->thread.get_id());
    }
    impl_->shut_down();
}

HttpServer::Listener HttpServer::add_listener(int socket, const std::string& name) {
    asio::io_context& loop = impl_->loops.front()->context;
    const auto added = std::make_shared<Listening<Unix>>(loop);
    // No peer has an address in 0.0.0.0/8, so the descriptor can stand for one.
    added->remote = {std::string{HttpRequest::added_listener} + name,
                     asio::ip::address_v4{static_cast<std::uint32_t>(socket)}};
    boost::system::error_code error;
    added->assign(Unix{}, socket, error);
    if (error) os::close_socket(socket);
    asio::post(loop, [impl = impl_.get(), added] {
        impl->listeners->added.insert(added);
        impl->accept(added);
    });
    const auto remove = [server = std::weak_ptr{impl_}, weak = std::weak_ptr{added}](void*) {
        const auto alive = server.lock();
        if (!alive) return;
        asio::post(alive->loops.front()->context, [impl = alive.get(), weak] {
            if (const auto one = impl->listeners->added.extract(weak.lock())) one.value()->stop();
        });
    };
    return {nullptr, remove};
}

std::string HttpServer::address() const { return impl_->address; }

}  // namespace drover::io
