#include "io/http/web_socket_client.hpp"

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/local/stream_protocol.hpp>
#include <boost/asio/post.hpp>
#include <csignal>
#include <thread>
#include <utility>

#include "io/http/endpoint.hpp"
#include "io/http/https_dial.hpp"
#include "io/http/web_socket_state.hpp"
#include "io/os/signals.hpp"

namespace drover::io {
namespace {

namespace asio = boost::asio;
namespace websocket = boost::beast::websocket;
using boost::system::error_code;
using Generic = asio::generic::stream_protocol;
using Line = WebSocket::State::Line;

// Runs one asynchronous operation to completion. On timeout, calls `give_up` to cancel it.
template <class Start>
error_code run(asio::io_context& loop, Duration timeout, const std::function<void()>& give_up,
               Start start) {
    error_code result;
    bool done = false;
    start([&](const error_code& error) {
        result = error;
        done = true;
    });
    loop.restart();
    // Run handlers one at a time, because the WebSocket's timers can keep the loop from returning.
    const auto end = std::chrono::steady_clock::now() + timeout;
    while (!done && loop.run_one_until(end) > 0) {
    }
    if (done) return result;
    give_up();
    loop.restart();
    loop.run();
    return asio::error::timed_out;
}

std::vector<Generic::endpoint> endpoints_of(const HttpEndpoint& place, asio::io_context& loop,
                                            error_code& error) {
    std::vector<Generic::endpoint> endpoints;
    if (!place.unix_path.empty()) {
        endpoints.emplace_back(asio::local::stream_protocol::endpoint{place.unix_path});
        return endpoints;
    }
    asio::ip::tcp::resolver resolver{loop};
    for (const auto& found : resolver.resolve(place.tcp.host, place.tcp.port, error)) {
        endpoints.emplace_back(found.endpoint());
    }
    return endpoints;
}

// Connects to the endpoint, and performs the TLS handshake for an HTTPS address.
Result<TlsSocket> connect(const HttpClientOptions& options, const HttpEndpoint& place,
                          asio::io_context& loop) {
    const auto dial = HttpsDial::prepare(options.https, place);
    if (!dial) return tl::unexpected{dial.error()};
    error_code error;
    for (const Generic::endpoint& endpoint : endpoints_of(place, loop, error)) {
        TlsSocket socket{Generic::socket{loop}};
        const auto give_up = [&] { socket.close(); };
        error = run(loop, options.connect_timeout, give_up, [&](auto done) {
            socket.next_layer().async_connect(endpoint, std::move(done));
        });
        if (error) continue;
        error_code ignored;  // setting TCP_NODELAY fails on a Unix socket
        socket.next_layer().set_option(asio::ip::tcp::no_delay{true}, ignored);
        if (!dial->encrypts()) return socket;
        dial->begin(socket);
        error = run(loop, options.connect_timeout, give_up,
                    [&](auto done) { socket.async_handshake(std::move(done)); });
        if (!error) return socket;
        return fail(Errc::internal,
                    "error connecting to " + options.address + ": " + socket.reason(error));
    }
    const bool late = error == asio::error::timed_out;
    return fail(late ? Errc::timed_out : Errc::not_found,
                "error connecting to " + options.address + ": " +
                    (late ? "no answer in time" : error.message()) +
                    "; is an agent running there, and is the address right?");
}

}  // namespace

struct WebSocketClient::Impl {
    asio::io_context loop;
    std::optional<asio::executor_work_guard<asio::io_context::executor_type>> guard;
    std::shared_ptr<WebSocket::State> state;
    std::thread thread;
};

Result<WebSocketClient::Answer> WebSocketClient::open(const HttpClientOptions& options,
                                                      const std::string& target,
                                                      WebSocketHandlers handlers) {
    const auto place = parse_http_endpoint(options.address);
    if (!place) return tl::unexpected{place.error()};
    auto impl = std::make_shared<Impl>();
    auto socket = connect(options, *place, impl->loop);
    if (!socket) return tl::unexpected{socket.error()};
    const auto line = std::make_shared<Line>(std::move(*socket));
    line->stream.set_option(
        websocket::stream_base::decorator{[&options](websocket::request_type& request) {
            for (const auto& [name, value] : options.headers) request.set(name, value);
        }});
    websocket::response_type response;
    const error_code error = run(
        impl->loop, options.silence_timeout, [&] { line->stream.next_layer().close(); },
        [&](auto done) {
            line->stream.async_handshake(response, place->host_header, target, std::move(done));
        });
    Answer answer;
    if (error == websocket::error::upgrade_declined) {
        answer.refusal.status = response.result_int();
        answer.refusal.body = response.body();
        for (const auto& field : response) {
            answer.refusal.headers.emplace_back(std::string{field.name_string()},
                                                std::string{field.value()});
        }
        return answer;
    }
    if (error) {
        return fail(Errc::unknown_outcome, "error reading the answer of " + options.address + ": " +
                                               line->stream.next_layer().reason(error));
    }
    impl->state = std::make_shared<WebSocket::State>(impl, impl->loop, std::move(handlers));
    impl->loop.restart();
    impl->guard.emplace(impl->loop.get_executor());
    asio::post(impl->loop, [state = impl->state, line] { state->opened(line); });
    impl->thread = std::thread{[raw = impl.get()] {
        os::block_all_signals();  // leave signal handling to the program's other threads
        raw->loop.run();
    }};
    WebSocket handle{impl->state};
    answer.client.reset(new WebSocketClient{std::move(impl), std::move(handle)});
    return answer;
}

WebSocketClient::WebSocketClient(std::shared_ptr<Impl> impl, WebSocket socket)
    : impl_{std::move(impl)}, socket_{std::move(socket)} {}

WebSocketClient::~WebSocketClient() {
    asio::post(impl_->loop, [impl = impl_.get()] {
        impl->state->handlers = {};
        impl->state->finish({1006, "closed by this side"});
        impl->guard.reset();
    });
    impl_->thread.join();
}

}  // namespace drover::io
