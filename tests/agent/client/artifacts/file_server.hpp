// An HTTP server on loopback that returns prepared responses. It also accepts proxy requests.
#pragma once

#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <map>
#include <mutex>
#include <string>
#include <thread>

namespace drover::agent::fetch {

class FileServer {
public:
    FileServer() {
        sockaddr_in address{};
        address.sin_family = AF_INET;
        address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
        auto* const plain = reinterpret_cast<sockaddr*>(&address);
        socklen_t size = sizeof address;
        if (::bind(listener_, plain, size) != 0 || ::listen(listener_, 8) != 0 ||
            ::getsockname(listener_, plain, &size) != 0)
            throw std::runtime_error{"the file server cannot listen"};
        url_ = "http://127.0.0.1:" + std::to_string(ntohs(address.sin_port));
        thread_ = std::thread{[this] {
            for (int peer = 0; (peer = ::accept(listener_, nullptr, nullptr)) >= 0; ::close(peer))
                answer(peer);
        }};
    }
    ~FileServer() {
        ::shutdown(listener_, SHUT_RDWR);
        thread_.join();
        ::close(listener_);
    }
    FileServer(const FileServer&) = delete;
    FileServer& operator=(const FileServer&) = delete;

    [[nodiscard]] const std::string& url() const { return url_; }
    // Registers a response for `target`, and returns its URL.
    std::string serve(const std::string& target, const std::string& body,
                      const std::string& encoding = "") {
        const std::lock_guard lock{mutex_};
        answers_[target] = "HTTP/1.0 200 OK\r\n" +
                           (encoding.empty() ? "" : "Content-Encoding: " + encoding + "\r\n") +
                           "\r\n" + body;
        return url_ + target;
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

    int listener_{::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)};
    std::string url_, last_request_;
    std::mutex mutex_;
    std::map<std::string, std::string> answers_;
    std::thread thread_;
};

}  // namespace drover::agent::fetch
