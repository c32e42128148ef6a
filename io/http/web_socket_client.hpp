// Asks an agent for a web socket and runs it on a thread of its own.
#pragma once

#include <memory>
#include <string>

#include "io/http/http_client.hpp"
#include "io/http/web_socket.hpp"

namespace drover::io {

class WebSocketClient {
public:
    struct Answer {
        std::unique_ptr<WebSocketClient> client;  // none: the agent answered otherwise
        HttpResponse refusal;
    };
    // Errors as HttpClient's: nobody could be asked. Handlers run from now on.
    [[nodiscard]] static Result<Answer> open(const HttpClientOptions& options,
                                             const std::string& target, WebSocketHandlers handlers);
    // Cuts the connection. No handler runs after it returns.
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
