// An HTTP server on loopback that returns prepared responses. It also accepts proxy requests.
#pragma once

#include <sys/socket.h>
#include <unistd.h>

#include <map>
#include <mutex>
#include <string>

#include "tests/io/raw_socket.hpp"

namespace drover::agent::fetch {

class FileServer {
public:
    [[nodiscard]] std::string url() const {
        return "http://127.0.0.1:" + std::to_string(server_.port);
    }
    // Registers a response for `target`, and returns its URL.
    std::string serve(const std::string& target, const std::string& body,
                      const std::string& encoding = "") {
        const std::lock_guard lock{mutex_};
        answers_[target] = "HTTP/1.0 200 OK\r\n" +
                           (encoding.empty() ? "" : "Content-Encoding: " + encoding + "\r\n") +
                           "\r\n" + body;
        return url() + target;
    }
    [[nodiscard]] std::string last_request() {
        const std::lock_guard lock{mutex_};
        return last_request_;
    }

private:
    void answer(int peer) {
        std::string request;
        for (char c = 0; !request.ends_with("\r\n\r\n") && ::read(peer, &c, 1) == 1;) request += c;
        const std::lock_guard lock{mutex_};
        last_request_ = request;
        const std::size_t begin = request.find(' ') + 1;
        const auto found = answers_.find(request.substr(begin, request.find(' ', begin) - begin));
        const std::string text = found == answers_.end() ? "HTTP/1.0 404 \r\n\r\n" : found->second;
        (void)::send(peer, text.data(), text.size(), MSG_NOSIGNAL);
    }

    std::string last_request_;
    std::mutex mutex_;
    std::map<std::string, std::string> answers_;
    io::RawServer server_{[this](int peer) { answer(peer); }};
};

}  // namespace drover::agent::fetch
