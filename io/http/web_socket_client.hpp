// Opens a WebSocket connection to an agent and runs it on a dedicated thread.
#pragma once

#include <memory>
#include <string>

#include "io/http/http_client.hpp"
#include "io/http/web_socket.hpp"

namespace drover::io {

class WebSocketClient {
public:
    struct Answer {
        std::unique_ptr<WebSocketClient> client;  // null if the agent declined the upgrade
        HttpResponse refusal;
    };
    // Returns the same errors as HttpClient if no response arrives. Handlers may run as soon as the
    // connection is open.
    [[nodiscard]] static Result<Answer> open(const HttpClientOptions& options,
                                             const std::string& target, WebSocketHandlers handlers);
    // Drops the connection. No handler runs after the destructor returns.
    ~WebSocketClient();
    WebSocketClient(const WebSocketClient&) = delete;
    WebSocketClient& operator=(const WebSocketClient&) = delete;

    [[nodiscard]] const WebSocket& socket() const { return socket_; }

    struct Impl;

private:
    WebSocketClient(std::shared_ptr<Impl> impl, WebSocket socket);
    std::shared_ptr<Impl> impl_;
    WebSocket socket_;
};

}  // namespace drover::io
