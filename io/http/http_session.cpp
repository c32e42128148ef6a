// One HTTP connection, request after request: read with bounds, hand over, write with bounds, and
// notice when the asker goes away in between.
#include "io/http/http_session.hpp"

#include <boost/asio/buffer.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/write.hpp>
#include <boost/beast/http/read.hpp>
#include <boost/beast/websocket/rfc6455.hpp>
#include <ctime>

#include "io/http/web_socket_state.hpp"

namespace drover::io {
namespace {

namespace http = boost::beast::http;

constexpr std::size_t usual_head_bytes = 512;
// Small bodies are copied behind their header, which then needs no TLS record of its own.
constexpr std::size_t joined_body_max = std::size_t{32} << 10;
constexpr std::size_t linger_bytes_max = std::size_t{64} << 20;
constexpr Duration linger_time = std::chrono::seconds{2};
constexpr Duration shutdown_flush_time = std::chrono::seconds{1};
constexpr Duration half_closed_time = std::chrono::seconds{5};
constexpr std::size_t early_bytes_max = 4096;  // taken at once
constexpr std::size_t read_bytes_max = std::size_t{64} << 10;
constexpr std::string_view go_on = "HTTP/1.1 100 Continue\r\n\r\n";

bool has_body(unsigned status) { return status >= 200 && status != 204 && status != 304; }

// A value must not begin a header of its own, and clients reject every other control character.
void append_on_one_line(std::string& to, std::string_view text) {
    to += text;
    std::replace_if(
        to.end() - static_cast<std::ptrdiff_t>(text.size()), to.end(),
        [](unsigned char byte) { return byte < 0x20 || byte == 0x7f; }, ' ');
}

bool is_malformed(const boost::system::error_code& error) {
    return error.category() == make_error_code(http::error::bad_method).category() &&
           error != http::error::end_of_stream && error != http::error::partial_message;
}

// "98304 bytes (96 KiB)"
std::string size_text(std::size_t bytes) {
    const std::string exact = std::to_string(bytes) + " bytes";
    const char* unit = nullptr;
    for (const char* larger : {" KiB)", " MiB)", " GiB)"}) {
        if (bytes == 0 || bytes % 1024 != 0) break;
        bytes /= 1024;
        unit = larger;
    }
    return unit == nullptr ? exact : exact + " (" + std::to_string(bytes) + unit;
}

// A body may take a second more for each MiB.
std::chrono::seconds time_for(std::size_t bytes) {
    return std::chrono::seconds{static_cast<std::int64_t>(bytes >> 20U)};
}

// Each thread prints it once a second.
const std::string& date_header() {
    thread_local std::time_t printed_at = 0;
    thread_local std::string line;
    const std::time_t now = std::time(nullptr);
    if (now == printed_at) return line;
    std::tm utc{};
    ::gmtime_r(&now, &utc);
    std::array<char, 64> text{};
    line.assign(text.data(), std::strftime(text.data(), text.size(),
                                           "Date: %a, %d %b %Y %H:%M:%S GMT\r\n", &utc));
    printed_at = now;
    return line;
}

std::string chunk_head(std::size_t size) {
    constexpr std::string_view digits = "0123456789abcdef";
    std::string text;
    do {
        text.insert(text.begin(), digits[size % 16]);
        size /= 16;
    } while (size > 0);
    return text + "\r\n";
}

}  // namespace

HttpSession::HttpSession(HttpServer::Impl& server, SessionThread& loop, HttpSocket socket,
                         std::string remote, ConnectionLimit::Slot seat)
    : server_{server},
      loop_{loop},
      seat_{std::move(seat)},
      socket_{std::move(socket)},
      remote_{std::move(remote)},
      timer_{loop.context},
      // The parser has no limit of its own for the line that begins a chunk, or for trailers.
      buffer_{server.options.header_bytes_max + 2 * read_bytes_max} {}

void HttpSession::expire_after(Duration timeout) {
    if (is_shutting_down_) return;
    deadline_ = Clock::now() + timeout;
    if (deadline_ < fires_at_) set_timer();
}

void HttpSession::set_timer() {
    timer_.expires_at(fires_at_ = deadline_);
    timer_.async_wait([weak = weak_from_this()](const boost::system::error_code& error) {
        const std::shared_ptr<HttpSession> self = weak.lock();
        if (error || !self || self->closed_) return;
        Clock::now() >= self->deadline_ ? self->close() : self->set_timer();
    });
}

// ---- beginning

void HttpSession::start(bool encrypted, bool is_surplus) {
    if (seat_ == nullptr) return close();
    is_surplus_ = is_surplus;
    if (!encrypted) return begin_requests();
    expire_after(server_.options.handshake_timeout);
    // Who dials speaks first, and how it does shows what it speaks.
    socket_.next_layer().async_wait(
        HttpSocket::wait_read, [self = shared_from_this()](const boost::system::error_code& error) {
            if (self->closed_) return;
            if (error) return self->close();
            self->socket_.starts_with_tls() ? self->encrypt() : self->turn_away_plain_speech();
        });
}

void HttpSession::encrypt() {
    socket_.encrypt(*server_.options.tls, TlsSide::accepts,
                    {.certificate = server_.options.asks_for_certificates});
    socket_.async_handshake([self = shared_from_this()](const boost::system::error_code& error) {
        if (self->closed_) return;
        if (error) return self->close();
        self->begin_requests();
    });
}

void HttpSession::turn_away_plain_speech() {
    reject(400, "this agent speaks HTTPS here: write https:// in front of its address");
}

void HttpSession::begin_requests() {
    if (!is_surplus_) return read_request();
    reject(429,
           "Your IP is issuing too many concurrent connections, please rate limit your calls\n");
}

// ---- reading

void HttpSession::read_request() {
    ++turn_;
    after_ = After::nothing;
    parser_.emplace();
    parser_->header_limit(static_cast<std::uint32_t>(server_.options.header_bytes_max));
    parser_->body_limit(UINT64_MAX);  // read_body() sets the limit
    expire_after(server_.options.idle_timeout);
    http::async_read_header(
        socket_, buffer_, *parser_,
        [self = shared_from_this()](const boost::system::error_code& error, std::size_t /*size*/) {
            if (!self->closed_) self->on_header(error);
        });
}

void HttpSession::on_header(const boost::system::error_code& error) {
    if (error == http::error::header_limit) {
        return reject(431, "the request's header exceeds " +
                               std::to_string(server_.options.header_bytes_max) + " bytes");
    }
    if (is_malformed(error)) return reject(400, "malformed HTTP request: " + error.message());
    if (error) return close();
    HttpRequest request = take_header();
    std::optional<HttpTarget> target = parse_http_target(request.target);
    if (!target) return reject(400, "malformed request target: " + request.target);
    request.path = std::move(target->path);
    request.segments = std::move(target->segments);
    request.query = std::move(target->query);
    dispatch(std::move(request));
}

void HttpSession::read_body(WantedBody wanted) {
    if (!parser_) return wanted.then(200, {});
    const UnreadBody unread = wanted.responder->unread.value();
    timed_bytes_ = unread.bytes.value_or(0);
    if (timed_bytes_ > wanted.bytes_max) return refuse_body(wanted, 413);
    if (!wanted.responder->hold(timed_bytes_, server_.options)) return refuse_body(wanted, 429);
    parser_->body_limit(wanted.bytes_max);
    parser_->eager(true);
    // The parser reads as much at a time as the buffer has room for.
    buffer_.reserve(std::min<std::size_t>(unread.bytes.value_or(read_bytes_max), read_bytes_max));
    expire_after(server_.options.read_timeout + time_for(timed_bytes_));
    if (!unread.awaits_continue) return read_more_body(std::move(wanted));
    asio::async_write(socket_, asio::buffer(go_on),
                      [self = shared_from_this(), wanted = std::move(wanted)](
                          const boost::system::error_code& failed, std::size_t /*size*/) mutable {
                          if (self->closed_) return;
                          if (failed) return self->close();
                          self->read_more_body(std::move(wanted));
                      });
}

void HttpSession::read_more_body(WantedBody wanted) {
    http::async_read_some(
        socket_, buffer_, *parser_,
        [self = shared_from_this(), wanted = std::move(wanted)](
            const boost::system::error_code& error, std::size_t /*size*/) mutable {
            if (!self->closed_) self->on_body_part(std::move(wanted), error);
        });
}

// A body in chunks is counted, and gets its time, as it grows.
void HttpSession::on_body_part(WantedBody wanted, const boost::system::error_code& error) {
    if (error == http::error::body_limit) return refuse_body(wanted, 413);
    if (is_malformed(error)) return wanted.then(400, "malformed HTTP request: " + error.message());
    if (error) return close();
    const std::size_t size = parser_->get().body().size();
    if (!wanted.responder->hold(size, server_.options)) return refuse_body(wanted, 429);
    if (parser_->is_done()) {
        wanted.then(200, end_request());
        return watch_later();
    }
    if (const auto more = time_for(size) - time_for(timed_bytes_); more.count() > 0) {
        timed_bytes_ = size;
        expire_after(deadline_ + more - Clock::now());
    }
    read_more_body(std::move(wanted));
}

void HttpSession::refuse_body(const WantedBody& wanted, unsigned status) {
    std::string{}.swap(parser_->get().body());
    const HttpServerOptions& options = server_.options;
    if (status == 413) {
        return wanted.then(status, "the request's body exceeds " + size_text(wanted.bytes_max) +
                                       ", the limit of this route");
    }
    wanted.then(status,
                "too many large requests are in progress on this agent: it holds bodies of " +
                    size_text(options.bodies_bytes_max) + " in all, and one body above " +
                    size_text(options.body_bytes_max) + "; try again later");
}

// Returns the body.
std::string HttpSession::end_request() {
    never_expire();
    keep_alive_ = parser_->keep_alive();
    std::string body = std::move(parser_->get().body());
    parser_.reset();
    // A large body leaves room behind that nobody needs while the request waits.
    if (buffer_.size() == 0 && buffer_.capacity() > early_bytes_max) buffer_.shrink_to_fit();
    return body;
}

// Answers what never became a request. The rest of what the asker sends is read and forgotten for
// a while, because closing on unread bytes would destroy the answer on its way.
void HttpSession::reject(unsigned status, const std::string& text) {
    keep_alive_ = false;
    head_only_ = false;
    write({head(status, {{"Content-Type", "text/plain; charset=utf-8"}},
                "Content-Length: " + std::to_string(text.size()) + "\r\n") +
               text,
           0});
    finish(After::linger);
}

void HttpSession::dispatch(HttpRequest request) {
    exchange_ = std::make_shared<HttpExchange>();
    exchange_->server = server_.weak_from_this();
    exchange_->loop = &loop_;
    exchange_->session = weak_from_this();
    exchange_->turn = turn_;
    const auto state = std::make_shared<HttpResponder::State>();
    state->exchange = exchange_;
    state->bodies = server_.bodies;
    const HttpResponder responder{state};
    if (parser_->is_done()) {
        request.body = end_request();
        server_.handler(std::move(request), responder);
        return watch_later();
    }
    UnreadBody& unread = state->unread.emplace();
    if (const auto announced = parser_->content_length()) unread.bytes = *announced;
    unread.awaits_continue =
        boost::beast::iequals(parser_->get()[http::field::expect], "100-continue");
    if (server_.options.defers_bodies) {
        expire_after(server_.options.read_timeout);  // for the handler's decision
        return server_.handler(std::move(request), responder);
    }
    read_body({state, server_.options.body_bytes_max,
               [&server = server_, request = std::move(request), responder](
                   unsigned status, std::string text) mutable {
                   if (status != 200) {
                       return responder.respond(
                           {status, {{"Content-Type", "text/plain; charset=utf-8"}}, text});
                   }
                   request.body = std::move(text);
                   server.handler(std::move(request), responder);
               }});
}

HttpRequest HttpSession::take_header() {
    const auto& message = parser_->get();
    HttpRequest request;
    request.method = std::string{message.method_string()};
    request.target = std::string{message.target()};
    request.remote = remote_;
    for (const auto& field : message) {
        request.headers.emplace_back(std::string{field.name_string()}, std::string{field.value()});
    }
    handshake_.reset();
    if (boost::beast::websocket::is_upgrade(message)) handshake_.emplace(message.base());
    keep_alive_ = false;  // until the body is read
    head_only_ = message.method() == http::verb::head;
    chunked_ = message.version() >= 11;
    takes_gzip_ = accepts_gzip(request.headers);
    return request;
}

// ---- noticing that the asker went away

// A request that its handler has answered at once needs no watch, which costs a system call.
void HttpSession::watch_later() {
    asio::post(loop_.context, [self = shared_from_this(), turn = turn_] {
        if (self->exchange_ && self->turn_ == turn && !self->exchange_->has_whole_response)
            self->watch();
    });
}

// Becomes readable when the asker closes, or when it sends its next request early.
void HttpSession::watch() {
    if (watching_ || closed_) return;
    watching_ = true;
    socket_.next_layer().async_wait(
        HttpSocket::wait_read, [self = shared_from_this()](const boost::system::error_code& error) {
            self->watching_ = false;
            if (!self->closed_) self->on_watch(error);
        });
}

// A request that comes early is taken off the socket, up to a bound, and is none of our business
// before this one is answered: behind it the end could not be seen.
void HttpSession::on_watch(const boost::system::error_code& error) {
    if (error || !exchange_ || parser_ || buffer_.size() >= server_.options.header_bytes_max)
        return;
    const auto room = buffer_.prepare(early_bytes_max);
    boost::system::error_code end;
    buffer_.commit(socket_.read_now(room.data(), room.size(), end));
    if (!end || end == asio::error::would_block) return watch();
    const bool streams = !body_.expired();
    if (end != asio::error::eof || streams) return close();
    outlive_half_close();
}

// The asker sends no more, and may still wait for its answer. Whether it does is told by what it
// makes of an interim answer: nothing, or a reset, which is an error on the socket. HTTP/1.0 has
// none to send, so that such an asker gets a moment.
void HttpSession::outlive_half_close() {
    keep_alive_ = false;
    if (!chunked_) return expire_after(half_closed_time);
    socket_.next_layer().async_wait(
        HttpSocket::wait_error,
        [self = shared_from_this()](const boost::system::error_code& /*error*/) { self->close(); });
    write({std::string{go_on}, 0});
}

// ---- answering

std::string HttpSession::head(unsigned status, const HttpFields& headers,
                              const std::string& framing) const {
    std::string text;
    text.reserve(usual_head_bytes);
    text.append("HTTP/1.1 ").append(std::to_string(status)).append(" ");
    text.append(http::obsolete_reason(static_cast<http::status>(status))).append("\r\n");
    for (const auto& [name, value] : headers) {
        append_on_one_line(text, name);
        append_on_one_line(text.append(": "), value);
        text += "\r\n";
    }
    if (find_header(headers, "Date") == nullptr) text += date_header();
    text += framing;
    text += keep_alive_ ? "Connection: keep-alive\r\n" : "Connection: close\r\n";
    text += "\r\n";
    return text;
}

bool HttpSession::compresses(const HttpFields& headers) const {
    const std::string* const vary = takes_gzip_ ? find_header(headers, "Vary") : nullptr;
    return vary != nullptr && vary->starts_with("Accept-Encoding") &&
           find_header(headers, "Content-Encoding") == nullptr;
}

void HttpSession::answer(HttpResponse response) {
    Piece body{std::move(response.body), 0, std::move(response.shared_body)};
    if (is_worth_gzip(body.view().size()) && compresses(response.headers)) {
        if (!loop_.gzip) loop_.gzip.emplace();
        body = {loop_.gzip->finish(body.view()), 0};
        response.headers.emplace_back("Content-Encoding", "gzip");
    }
    const std::size_t size = body.view().size();
    const std::string framing = has_body(response.status)
                                    ? "Content-Length: " + std::to_string(size) + "\r\n"
                                    : std::string{};
    pieces_.push_back({head(response.status, response.headers, framing), 0});
    const bool with_body = has_body(response.status) && !head_only_;
    if (with_body && size <= joined_body_max) pieces_.back().bytes += body.view();
    if (with_body && size > joined_body_max) pieces_.push_back(std::move(body));
    write_next();
    release_exchange(false);
    finish_answer();
}

void HttpSession::begin_stream(unsigned status, HttpFields headers,
                               std::weak_ptr<HttpBody::State> body) {
    if (compresses(headers)) {
        gzip_.emplace();
        headers.emplace_back("Content-Encoding", "gzip");
    }
    body_ = std::move(body);
    if (!chunked_) keep_alive_ = false;  // the end of the bytes is the end of the body
    write({head(status, headers, chunked_ ? "Transfer-Encoding: chunked\r\n" : ""), 0});
    if (!head_only_) return;
    // The answer to HEAD is complete, and the writer of an endless stream must learn that.
    ++turn_;
    release_exchange(true);
    finish_answer();
}

void HttpSession::write_chunk(std::string chunk, std::size_t charge) {
    if (!chunked_) return write({std::move(chunk), charge});
    if (chunk.size() <= joined_body_max)
        return write({chunk_head(chunk.size()) + chunk + "\r\n", charge});
    pieces_.push_back({chunk_head(chunk.size()), 0});
    pieces_.push_back({std::move(chunk), 0});
    write({"\r\n", charge});
}

void HttpSession::stream(std::string chunk) {
    const std::size_t charge = chunk.size();
    write_chunk(gzip_ ? gzip_->add(chunk) : std::move(chunk), charge);
}

void HttpSession::end_stream() {
    if (gzip_) write_chunk(gzip_->finish(), 0);
    if (chunked_) write({"0\r\n\r\n", 0});
    release_exchange(false);
    finish_answer();
}

void HttpSession::upgrade(const std::shared_ptr<WebSocket::State>& to) {
    if (!handshake_) {
        to->finish({1006, "the client sent plain HTTP"});
        return answer({400,
                       {{"Content-Type", "text/plain; charset=utf-8"}},
                       "this path is for web sockets: the request has no Upgrade header"});
    }
    ++turn_;
    release_exchange(false);
    never_expire();
    boost::system::error_code ignored;
    socket_.next_layer().cancel(ignored);
    web_socket_ = to;
    web_socket_->on_over = [weak = weak_from_this()] {
        if (const auto self = weak.lock()) self->close();
    };
    const auto line = std::make_shared<WebSocket::State::Line>(std::move(socket_));
    line->stream.async_accept(*handshake_, [to, line](const boost::system::error_code& error) {
        if (error) return to->finish({1006, error.message()});
        to->opened(line);
    });
}

// ---- writing

void HttpSession::write(Piece piece) {
    pieces_.push_back(std::move(piece));
    write_next();
}

// Piece by piece, so that a slow reader who makes progress is not taken for a stalled one.
void HttpSession::write_next() {
    if (write_under_way_ || closed_ || pieces_.empty()) return;
    write_under_way_ = true;
    expire_after(server_.options.write_timeout);
    std::array<asio::const_buffer, 4> buffers;
    for (std::size_t i = 0; i < std::min(buffers.size(), pieces_.size()); ++i)
        buffers.at(i) = asio::buffer(pieces_[i].view());
    buffers.front() += piece_sent_;
    socket_.async_write_some(
        buffers,
        [self = shared_from_this()](const boost::system::error_code& error, std::size_t size) {
            self->write_under_way_ = false;
            if (self->closed_) return;
            if (error) return self->close();
            self->written(size);
        });
}

void HttpSession::forget_first_piece() {
    const std::size_t charge = pieces_.front().charge;
    piece_sent_ -= pieces_.front().view().size();
    pieces_.pop_front();
    const auto body = body_.lock();
    if (!body) return;
    body->waiting -= charge;
    if (body->waiting == 0 && body->refused.exchange(false) && body->on_writable)
        body->on_writable();
}

void HttpSession::written(std::size_t size) {
    piece_sent_ += size;
    while (!pieces_.empty() && piece_sent_ >= pieces_.front().view().size()) forget_first_piece();
    if (!pieces_.empty()) return write_next();
    never_expire();
    act();
}

void HttpSession::finish(After after) {
    after_ = after;
    if (pieces_.empty() && !write_under_way_) act();
}

// The client may still be sending a body that was not read; see reject().
void HttpSession::finish_answer() {
    if (parser_) return finish(After::linger);
    finish(keep_alive_ ? After::next_request : After::close);
}

void HttpSession::act() {
    switch (std::exchange(after_, After::nothing)) {
        case After::nothing:
            return;
        case After::next_request:
            return read_request();
        case After::close:
            socket_.end();
            return close();
        case After::linger: {
            boost::system::error_code ignored;
            socket_.end();
            socket_.next_layer().shutdown(HttpSocket::shutdown_send, ignored);
            expire_after(linger_time);
            return linger();
        }
    }
}

void HttpSession::linger() {
    socket_.async_read_some(
        asio::buffer(loop_.discarded),
        [self = shared_from_this()](const boost::system::error_code& error, std::size_t size) {
            if (self->closed_) return;
            self->lingered_ += size;
            if (error || self->lingered_ > linger_bytes_max) return self->close();
            self->linger();
        });
}

// ---- the end

void HttpSession::release_exchange(bool tell) {
    const std::shared_ptr<HttpExchange> ended = std::exchange(exchange_, nullptr);
    if (!ended) return;
    ended->gone = true;
    ended->disconnected = tell;
    const auto told = std::exchange(ended->on_disconnect, {});
    for (const auto& callback : told) {
        if (tell) callback();
    }
    if (const auto body = body_.lock()) body->on_writable = nullptr;
    body_.reset();
    gzip_.reset();
}

void HttpSession::shut_down() {
    if (after_ == After::nothing || pieces_.empty()) return close();
    after_ = After::close;
    expire_after(shutdown_flush_time);
    is_shutting_down_ = true;
}

void HttpSession::close() {
    if (closed_) return;
    closed_ = true;
    const std::shared_ptr<HttpSession> self = shared_from_this();
    ++turn_;
    socket_.close();
    timer_.cancel();
    release_exchange(true);
    if (web_socket_) web_socket_->finish({1006, "this agent closes its connections"});
    loop_.sessions.erase(self);
    --server_.connection_count;
}

}  // namespace drover::io
