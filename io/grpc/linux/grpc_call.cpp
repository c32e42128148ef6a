#include "io/grpc/grpc_call.hpp"

#include <fcntl.h>
#include <nghttp2/nghttp2.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <charconv>
#include <condition_variable>
#include <future>
#include <mutex>
#include <system_error>
#include <utility>

#include "engine/base/duration.hpp"
#include "engine/base/percent_encoding.hpp"
#include "engine/base/text.hpp"
#include "io/grpc/grpc_frames.hpp"
#include "io/runtime/strand.hpp"

namespace drover::io {
namespace {

constexpr std::size_t grpc_outbox_bytes_max = std::size_t{256} << 10;
constexpr std::size_t grpc_status_bytes_max = 4096;

// Returns 0 or the error number. The descriptor keeps the address short.
int connect_to_path(int socket, const std::string& path) {
    const int file = ::open(path.c_str(), O_PATH | O_NOFOLLOW | O_CLOEXEC);
    if (file < 0) return errno;
    sockaddr_un address{AF_UNIX, {}};
    ("/proc/self/fd/" + std::to_string(file)).copy(address.sun_path, sizeof address.sun_path - 1);
    const int error =
        ::connect(socket, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0 ? 0
                                                                                            : errno;
    ::close(file);
    return error;
}

std::string_view view_of(const std::uint8_t* bytes, std::size_t size) {
    return {reinterpret_cast<const char*>(bytes), size};
}

}  // namespace

// Only the outbox is shared between threads. The rest belongs to the strand.
class GrpcCall::Connection : public std::enable_shared_from_this<Connection> {
public:
    Connection(GrpcRequest request, OnMessage on_message, OnEnd on_end)
        : request_{std::move(request)},
          on_message_{std::move(on_message)},
          on_end_{std::move(on_end)},
          outbox_{grpc_frame(request_.message)},
          is_outbox_closed_{!request_.sends_more} {}

    void start() {
        strand_.post([self = shared_from_this()] { self->open(); });
    }

    void stop() {
        strand_.stop();
        close();
    }

    // No message closes the stream.
    void enqueue(std::optional<std::string_view> message) {
        {
            std::unique_lock lock{mutex_};
            if (message)
                has_space_.wait(lock, [&] {
                    return is_outbox_closed_ || outbox_.size() < grpc_outbox_bytes_max;
                });
            if (is_outbox_closed_) return;
            if (message) outbox_ += grpc_frame(*message);
            is_outbox_closed_ = !message;
        }
        has_space_.notify_all();
        strand_.post([self = shared_from_this()] { self->pump(); });
    }

    [[nodiscard]] bool has_ended() const { return has_ended_; }

private:
    static Connection& of(void* self) { return *static_cast<Connection*>(self); }

    void open() {
        socket_ = ::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
        if (const int error = socket_ < 0 ? errno : connect_to_path(socket_, request_.socket))
            return finish({GrpcCode::unavailable, "cannot connect to " + request_.socket + ": " +
                                                      std::system_category().message(error)});
        if (!open_session())
            return finish({GrpcCode::resource_exhausted, "cannot create an HTTP/2 session"});
        if (const auto timeout = request_.timeout) {
            timer_ = strand_.after(*timeout, [self = shared_from_this(), timeout] {
                self->finish(
                    {GrpcCode::deadline_exceeded, "no response within " + duration_text(*timeout)});
            });
        }
        pump();
    }

    bool open_session() {
        nghttp2_session_callbacks* callbacks = nullptr;
        if (::nghttp2_session_callbacks_new(&callbacks) != 0) return false;
        ::nghttp2_session_callbacks_set_send_callback(
            callbacks, [](auto*, const std::uint8_t* bytes, std::size_t size, int, void* self) {
                return of(self).write(view_of(bytes, size));
            });
        ::nghttp2_session_callbacks_set_on_header_callback(
            callbacks, [](auto*, const auto*, const std::uint8_t* name, std::size_t name_size,
                          const std::uint8_t* value, std::size_t size, auto, void* self) {
                of(self).on_header(view_of(name, name_size), view_of(value, size));
                return 0;
            });
        ::nghttp2_session_callbacks_set_on_data_chunk_recv_callback(
            callbacks,
            [](auto*, auto, auto, const std::uint8_t* bytes, std::size_t size, void* self) {
                of(self).received_ += view_of(bytes, size);
                return 0;
            });
        // The server may end the call while our side of the stream is still open.
        ::nghttp2_session_callbacks_set_on_frame_recv_callback(
            callbacks, [](auto*, const nghttp2_frame* frame, void* self) {
                if (frame->hd.stream_id != 0 && (frame->hd.flags & NGHTTP2_FLAG_END_STREAM) != 0)
                    of(self).is_stream_over_ = true;
                return 0;
            });
        ::nghttp2_session_callbacks_set_on_stream_close_callback(
            callbacks, [](auto*, auto, auto, void* self) {
                of(self).is_stream_over_ = true;
                return 0;
            });
        const int result = ::nghttp2_session_client_new(&session_, callbacks, this);
        ::nghttp2_session_callbacks_del(callbacks);
        const nghttp2_settings_entry no_push{NGHTTP2_SETTINGS_ENABLE_PUSH, 0};
        return result == 0 && ::nghttp2_submit_settings(session_, 0, &no_push, 1) == 0 &&
               submit_request();
    }

    bool submit_request() {
        std::vector<std::pair<std::string, std::string>> headers{
            {":method", "POST"},         {":scheme", "http"}, {":path", request_.method},
            {":authority", "localhost"}, {"te", "trailers"},  {"content-type", "application/grpc"}};
        constexpr std::int64_t eight_digits = 99'999'999;
        if (request_.timeout)
            headers.emplace_back(
                "grpc-timeout",
                std::to_string(std::clamp<std::int64_t>(
                    *request_.timeout / std::chrono::milliseconds{1} + 1, 1, eight_digits)) +
                    "m");
        std::vector<nghttp2_nv> list;
        list.reserve(headers.size());
        for (auto& [name, value] : headers)
            list.push_back({reinterpret_cast<std::uint8_t*>(name.data()),
                            reinterpret_cast<std::uint8_t*>(value.data()), name.size(),
                            value.size(), 0});
        const nghttp2_data_provider body{
            {},
            [](auto*, auto, std::uint8_t* out, std::size_t size, std::uint32_t* flags, auto*,
               void* self) { return of(self).take_outbox(out, size, *flags); }};
        stream_ =
            ::nghttp2_submit_request(session_, nullptr, list.data(), list.size(), &body, nullptr);
        return stream_ > 0;
    }

    ssize_t take_outbox(std::uint8_t* out, std::size_t size, std::uint32_t& flags) {
        const std::lock_guard lock{mutex_};
        if (outbox_.empty() && !is_outbox_closed_) return NGHTTP2_ERR_DEFERRED;
        const std::size_t taken = outbox_.copy(reinterpret_cast<char*>(out), size);
        outbox_.erase(0, taken);
        if (outbox_.empty() && is_outbox_closed_) flags |= NGHTTP2_DATA_FLAG_EOF;
        has_space_.notify_all();
        return static_cast<ssize_t>(taken);
    }

    // A failed write is ignored: the server's last words may still be unread, and the next reads
    // find the end.
    ssize_t write(std::string_view bytes) {
        const ssize_t sent = ::send(socket_, bytes.data(), bytes.size(), MSG_NOSIGNAL);
        is_socket_full_ = sent < 0 && errno != EPIPE && errno != ECONNRESET;
        if (is_socket_full_) return NGHTTP2_ERR_WOULDBLOCK;
        return sent < 0 ? std::ssize(bytes) : sent;
    }

    void on_header(std::string_view name, std::string_view value) {
        if (name == "grpc-message")
            status_text_ = clean_text(percent_decoded_leniently(value), grpc_status_bytes_max);
        if (name != "grpc-status") return;
        std::uint32_t number = UINT32_MAX;
        std::from_chars(value.data(), value.data() + value.size(), number);
        code_ = to_grpc_code(number);
    }

    // Returns false if the connection has ended.
    bool receive() {
        std::array<std::uint8_t, std::size_t{64} << 10> buffer{};
        const ssize_t size = ::read(socket_, buffer.data(), buffer.size());
        if (size < 0) return errno == EAGAIN || errno == EINTR;
        return size > 0 && ::nghttp2_session_mem_recv(session_, buffer.data(),
                                                      static_cast<std::size_t>(size)) >= 0;
    }

    void pump() {
        if (is_closed_) return;
        ::nghttp2_session_resume_data(session_, stream_);
        const bool is_connected = ::nghttp2_session_send(session_) == 0 && receive() &&
                                  ::nghttp2_session_send(session_) == 0 &&
                                  ::nghttp2_session_want_read(session_) != 0;
        std::vector<std::string> messages;
        const GrpcStatus framing = frames_.read(std::exchange(received_, {}), messages);
        for (const std::string& message : messages) {
            on_message_(message);
            if (is_closed_) return;  // the handler has destroyed the call
        }
        if (!framing.ok()) return finish(framing);
        if (is_stream_over_ && code_ && !frames_.is_inside_message())
            return finish({*code_, status_text_});
        if (is_stream_over_ || !is_connected)
            return finish({GrpcCode::unavailable, "the plugin ended the call without a status"});
        if (std::exchange(watches_writes_, is_socket_full_) == is_socket_full_) return;
        if (!strand_.watch(socket_, {true, is_socket_full_},
                           [this](Strand::Events) { shared_from_this()->pump(); }))
            finish({GrpcCode::unavailable, "cannot watch the connection"});
    }

    void finish(const GrpcStatus& status) {
        if (is_closed_) return;
        close();
        on_end_(status);
        has_ended_ = true;
    }

    void close() {
        if (std::exchange(is_closed_, true)) return;
        strand_.cancel(timer_);
        strand_.forget(socket_);
        if (socket_ >= 0) ::close(socket_);
        ::nghttp2_session_del(session_);
        const std::lock_guard lock{mutex_};
        is_outbox_closed_ = true;
        has_space_.notify_all();
    }

    const GrpcRequest request_;
    const OnMessage on_message_;
    const OnEnd on_end_;
    std::mutex mutex_;
    std::condition_variable has_space_;
    std::string outbox_;
    bool is_outbox_closed_;
    std::atomic<bool> has_ended_{};

    int socket_ = -1;
    nghttp2_session* session_{};
    std::int32_t stream_{};
    Strand::Timer timer_{};
    bool is_socket_full_{}, is_stream_over_{}, is_closed_{};
    std::optional<bool> watches_writes_;
    std::string received_, status_text_;
    GrpcFrameReader frames_;
    std::optional<GrpcCode> code_;
    Strand strand_;
};

GrpcCall::GrpcCall(GrpcRequest request, OnMessage on_message, OnEnd on_end)
    : connection_{std::make_shared<Connection>(std::move(request), std::move(on_message),
                                               std::move(on_end))} {
    connection_->start();
}

GrpcCall::~GrpcCall() { connection_->stop(); }
void GrpcCall::send(std::string_view message) { connection_->enqueue(message); }
void GrpcCall::close_send() { connection_->enqueue(std::nullopt); }
bool GrpcCall::has_ended() const { return connection_->has_ended(); }

std::unique_ptr<GrpcCall> start_unary_call(GrpcRequest request,
                                           std::function<void(GrpcReply)> on_reply) {
    const auto response = std::make_shared<std::optional<std::string>>();
    return std::make_unique<GrpcCall>(
        std::move(request), [response](const std::string& message) { *response = message; },
        [response, on_reply = std::move(on_reply)](const GrpcStatus& status) {
            const bool is_missing = status.ok() && !*response;
            on_reply({is_missing ? GrpcStatus{GrpcCode::internal, "the plugin sent no response"}
                                 : status,
                      response->value_or("")});
        });
}

GrpcReply call_and_wait(GrpcRequest request) {
    std::promise<GrpcReply> promise;
    std::future<GrpcReply> reply = promise.get_future();
    const auto call = start_unary_call(std::move(request),
                                       [&](GrpcReply one) { promise.set_value(std::move(one)); });
    return reply.get();
}

}  // namespace drover::io
