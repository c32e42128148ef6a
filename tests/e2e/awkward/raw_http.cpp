#include "tests/e2e/awkward/raw_http.hpp"

#include <arpa/inet.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstdlib>
#include <tuple>

#include "engine/base/percent_encoding.hpp"
#include "engine/base/strings.hpp"
#include "io/http/http.hpp"

namespace drover::agent::awkward {
namespace {

constexpr std::uint16_t http_port = 4646;

std::string bytes_of(const RawRequest& request) {
    std::string text = request.method + " ";
    for (const std::string& segment : request.segments) text += "/" + percent_encoded(segment);
    char separator = '?';
    for (const auto& [name, value] : request.query) {
        text +=
            std::exchange(separator, '&') + percent_encoded(name) + "=" + percent_encoded(value);
    }
    text += " HTTP/1.1\r\n";
    for (const auto& [name, value] : request.headers) text += name + ": " + value + "\r\n";
    return text + "Content-Length: " + std::to_string(request.body.size()) + "\r\n\r\n" +
           request.body;
}

class Connection {
public:
    Connection(const std::string& address, std::chrono::milliseconds timeout) {
        const timeval limit{timeout.count() / 1000, timeout.count() % 1000 * 1000};
        const linger reset{1, 0};  // close with a reset, so that no port stays in TIME_WAIT
        ::setsockopt(socket_, SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof limit);
        ::setsockopt(socket_, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof limit);
        ::setsockopt(socket_, SOL_SOCKET, SO_LINGER, &reset, sizeof reset);
        sockaddr_in to{};
        to.sin_family = AF_INET;
        to.sin_port = htons(http_port);
        ::inet_pton(AF_INET, address.c_str(), &to.sin_addr);
        // If the connect fails, the first write fails too.
        std::ignore = ::connect(socket_, reinterpret_cast<const sockaddr*>(&to), sizeof to);
    }
    ~Connection() { ::close(socket_); }
    Connection(const Connection&) = delete;
    Connection& operator=(const Connection&) = delete;

    // Ignores write errors, because an agent may respond and close before it has read the whole
    // request.
    void write(std::string_view bytes) const {
        while (!bytes.empty()) {
            const ssize_t sent = ::send(socket_, bytes.data(), bytes.size(), MSG_NOSIGNAL);
            if (sent <= 0) return;
            bytes.remove_prefix(static_cast<std::size_t>(sent));
        }
    }
    bool read_more(std::string& into) {
        std::array<char, 16384> buffer{};
        const ssize_t got = ::recv(socket_, buffer.data(), buffer.size(), 0);
        timed_out = got < 0 && errno == EAGAIN;
        if (got > 0) into.append(buffer.data(), static_cast<std::size_t>(got));
        return got > 0;
    }

    bool timed_out{};

private:
    int socket_ = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
};

}  // namespace

RawRequest RawRequest::of(std::string method, const std::string& target) {
    const std::vector<std::string> halves = split<std::string>(target.substr(1), '?');
    RawRequest request{std::move(method), split<std::string>(halves.front(), '/')};
    if (halves.size() == 1) return request;
    for (const std::string& parameter : split<std::string>(halves.back(), '&')) {
        const std::vector<std::string> sides = split<std::string>(parameter, '=');
        request.query.emplace_back(sides.front(), sides.back());
    }
    return request;
}

RawResponse send_raw(const std::string& address, const RawRequest& request,
                     std::chrono::milliseconds timeout) {
    constexpr std::string_view end_of_head = "\r\n\r\n", length_field = "\r\nContent-Length: ";
    Connection connection{address, timeout};
    connection.write(bytes_of(request));
    std::string bytes;
    while (bytes.find(end_of_head) == std::string::npos) {
        if (!connection.read_more(bytes)) return {0, connection.timed_out};
    }
    RawResponse answer;
    answer.head = bytes.substr(0, bytes.find(end_of_head));
    answer.status = static_cast<unsigned>(std::atoi(&answer.head[answer.head.find(' ')]));
    const std::size_t field = answer.head.find(length_field);
    if (field == std::string::npos) return answer;
    const std::size_t length = std::stoul(answer.head.substr(field + length_field.size()));
    answer.body = bytes.substr(answer.head.size() + end_of_head.size());
    while (answer.body.size() < length && connection.read_more(answer.body)) {
    }
    return answer;
}

}  // namespace drover::agent::awkward
