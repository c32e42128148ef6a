// One gRPC call to a server on a Unix socket.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "engine/base/grpc_status.hpp"
#include "engine/base/time.hpp"

namespace drover::io {

struct GrpcRequest {
    std::string socket;  // a path of any length, but not a symbolic link
    std::string method;  // as in "/package.Service/Method"
    std::string message{};
    std::optional<Duration> timeout{};
    bool sends_more{};  // through GrpcCall::send()
};

// All methods are thread-safe.
class GrpcCall {
public:
    // The handlers run one at a time. While one blocks, the call reads nothing. `on_end` runs once
    // and last; a connection that fails gives GrpcCode::unavailable.
    using OnMessage = std::function<void(const std::string&)>;
    using OnEnd = std::function<void(const GrpcStatus&)>;
    GrpcCall(GrpcRequest request, OnMessage on_message, OnEnd on_end);
    // Cancels the call, and waits for a running handler. No handler runs afterwards.
    ~GrpcCall();
    GrpcCall(const GrpcCall&) = delete;
    GrpcCall& operator=(const GrpcCall&) = delete;

    // Blocks while the server is 256 KiB behind, so a handler must not call it.
    void send(std::string_view message);
    // Ends the stream to the server. A blocked send() returns, and later ones do nothing.
    void close_send();
    // Whether `on_end` has returned.
    [[nodiscard]] bool has_ended() const;

private:
    class Connection;
    std::shared_ptr<Connection> connection_;
};

struct GrpcReply {
    GrpcStatus status;
    std::string message;
};
// These two are for a call with exactly one response.
[[nodiscard]] std::unique_ptr<GrpcCall> start_unary_call(GrpcRequest request,
                                                         std::function<void(GrpcReply)> on_reply);
[[nodiscard]] GrpcReply call_and_wait(GrpcRequest request);

}  // namespace drover::io
