// The inside of HttpServer: its threads, and one session for each connection. A session lives on
// the one loop (thread) that it was given; handles of users refer to it weakly and look at it only
// there.
#pragma once

#include <array>
#include <atomic>
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/generic/stream_protocol.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/http/empty_body.hpp>
#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/string_body.hpp>
#include <deque>
#include <set>
#include <thread>
#include <vector>

#include "io/http/gzip.hpp"
#include "io/http/http_server.hpp"
#include "io/net/connection_limit.hpp"
#include "io/runtime/buffer_bytes.hpp"
#include "io/tls/socket.hpp"

namespace drover::io {

namespace asio = boost::asio;
using HttpSocket = TlsSocket::Plain;

class HttpSession;

// One thread and the sessions on it.
struct SessionThread {
    SessionThread() : guard{context.get_executor()} {}
    // One thread runs it, but it must not be told so: it would then let calls that this thread
    // posts be overtaken by later ones of other threads, and streamed bodies depend on their order.
    asio::io_context context;
    asio::executor_work_guard<asio::io_context::executor_type> guard;
    std::set<std::shared_ptr<HttpSession>> sessions;
    std::array<char, 4096> discarded{};  // what is read and forgotten, of all of them
    std::optional<Gzip> gzip;            // for whole bodies; made for the first one
    bool stopping = false;
    std::thread thread;
};

// What both handles of one request share. Any thread, except where the loop is named.
struct HttpExchange {
    void post(std::function<void(HttpSession& session)> work) const;

    std::weak_ptr<HttpServer::Impl> server;
    SessionThread* loop{};  // the server's: valid while the server can be locked
    std::weak_ptr<HttpSession> session;
    std::uint64_t turn{};  // a session that has moved on ignores what comes late
    std::atomic<bool> answered = false;
    std::atomic<bool> has_whole_response = false;
    std::atomic<bool> gone = false;
    bool disconnected = false;                         // loop; gone before its time
    std::vector<std::function<void()>> on_disconnect;  // loop
};

// The request bodies that one server's handlers hold.
struct HeldBodies {
    std::atomic<std::size_t> bytes = 0;
    std::atomic<bool> has_huge = false;  // one above body_bytes_max, which `bytes` does not count
};

// A body counts for as long as a handler keeps its responder, also after the client has gone.
struct HttpResponder::State {
    ~State();
    // Counts a body of this size. False: other bodies leave no room for it.
    [[nodiscard]] bool hold(std::size_t bytes, const HttpServerOptions& options);

    std::shared_ptr<HttpExchange> exchange;
    std::optional<UnreadBody> unread;
    std::shared_ptr<HeldBodies> bodies;
    std::size_t held_bytes = 0;
    BufferBytes<Buffer::http_bodies> body_bytes;
    bool holds_huge = false;
};

struct HttpBody::State {
    ~State();
    std::shared_ptr<HttpExchange> exchange;
    std::size_t waiting_max{};
    std::atomic<std::size_t> waiting = 0;
    std::atomic<bool> refused = false;
    std::atomic<bool> finished = false;
    std::function<void()> on_writable;  // loop
};

class HttpSession : public std::enable_shared_from_this<HttpSession> {
public:
    HttpSession(HttpServer::Impl& server, SessionThread& loop, HttpSocket socket,
                std::string remote, ConnectionLimit::Slot seat);

    // `is_surplus`: its address has too many connections, and it is only told so.
    void start(bool encrypted, bool is_surplus);
    void close();
    // As close(), but an answer that is complete gets a moment to reach its client.
    void shut_down();
    [[nodiscard]] std::uint64_t turn() const { return turn_; }

    struct WantedBody {
        std::shared_ptr<HttpResponder::State> responder;
        std::size_t bytes_max{};
        HttpResponder::OnBody then;
    };
    void read_body(WantedBody wanted);

    // The answer to the request of this turn.
    void answer(HttpResponse response);
    void begin_stream(unsigned status, HttpFields headers, std::weak_ptr<HttpBody::State> body);
    void stream(std::string chunk);
    void end_stream();
    // From now on the connection is no longer HTTP's.
    void upgrade(const std::shared_ptr<WebSocket::State>& to);

    [[nodiscard]] std::shared_ptr<HttpExchange> exchange() const { return exchange_; }

private:
    using Clock = asio::steady_timer::clock_type;
    using Parser = boost::beast::http::request_parser<boost::beast::http::string_body>;

    struct Piece {
        std::string bytes;
        std::size_t charge{};  // against the streamed body's bound
        std::shared_ptr<const std::string> shared{};  // replaces `bytes`
        [[nodiscard]] std::string_view view() const { return shared ? *shared : bytes; }
    };
    enum class After : std::uint8_t { nothing, next_request, linger, close };

    void encrypt();
    void turn_away_plain_speech();
    void begin_requests();
    void read_request();
    void on_header(const boost::system::error_code& error);
    void read_more_body(WantedBody wanted);
    void on_body_part(WantedBody wanted, const boost::system::error_code& error);
    void refuse_body(const WantedBody& wanted, unsigned status);
    [[nodiscard]] std::string end_request();
    void reject(unsigned status, const std::string& text);
    void dispatch(HttpRequest request);
    [[nodiscard]] HttpRequest take_header();
    void watch();
    void on_watch(const boost::system::error_code& error);
    void outlive_half_close();
    [[nodiscard]] std::string head(unsigned status, const HttpFields& headers,
                                   const std::string& framing) const;
    [[nodiscard]] bool compresses(const HttpFields& headers) const;
    void write_chunk(std::string chunk, std::size_t charge);
    void write(Piece piece);
    void write_next();
    void forget_first_piece();
    void written(std::size_t size);
    void finish(After after);  // once everything is written
    void finish_answer();
    void act();
    void linger();
    void expire_after(Duration timeout);
    void never_expire() { deadline_ = Clock::time_point::max(); }
    void set_timer();
    void watch_later();
    void release_exchange(bool tell);

    HttpServer::Impl& server_;
    SessionThread& loop_;
    const ConnectionLimit::Slot seat_;
    TlsSocket socket_;
    const std::string remote_;
    // The timer is set anew only if it would fire too late: most requests move only the deadline.
    asio::steady_timer timer_;
    Clock::time_point deadline_ = Clock::time_point::max(), fires_at_ = deadline_;
    boost::beast::flat_buffer buffer_;
    std::optional<Parser> parser_;  // until the whole request is read
    std::uint64_t turn_ = 0;
    std::size_t timed_bytes_ = 0;  // of the body, for which its timeout allows so far
    bool keep_alive_ = false;
    bool head_only_ = false;  // the method was HEAD
    bool chunked_ = false;    // HTTP/1.0 gets the bare bytes of a stream
    bool takes_gzip_ = false;
    std::optional<Gzip> gzip_;  // while a compressed body streams
    bool watching_ = false;
    bool closed_ = false;
    bool is_surplus_ = false;
    bool is_shutting_down_ = false;  // its deadline is not extended any more
    After after_ = After::nothing;
    std::size_t lingered_ = 0;
    std::deque<Piece> pieces_;
    std::size_t piece_sent_ = 0;
    bool write_under_way_ = false;
    std::shared_ptr<HttpExchange> exchange_;
    std::weak_ptr<HttpBody::State> body_;
    std::optional<boost::beast::http::request<boost::beast::http::empty_body>> handshake_;
    std::shared_ptr<WebSocket::State> web_socket_;
};

struct HttpServer::Impl : std::enable_shared_from_this<HttpServer::Impl> {
    Impl(HttpServerOptions chosen, Handler given);

    [[nodiscard]] Result<void> listen();
    template <class Acceptor>
    void accept(const std::shared_ptr<Acceptor>& acceptor);
    void admit(SessionThread& loop, HttpSocket socket, std::string remote,
               const asio::ip::address& from);
    void shut_down();

    HttpServerOptions options;
    ConnectionLimit seats;
    // A refusal holds a connection for a moment as well. Beyond these it is closed without a word.
    ConnectionLimit refusals{32};
    const std::shared_ptr<HeldBodies> bodies = std::make_shared<HeldBodies>();
    Handler handler;
    std::string address;
    std::atomic<std::size_t> connection_count = 0;
    std::vector<std::unique_ptr<SessionThread>> loops;
    std::size_t next_loop = 0;
    std::atomic<bool> stopping = false;
    struct Listeners;
    std::shared_ptr<Listeners> listeners;
};

}  // namespace drover::io
