#include "tests/e2e/awkward/raw_http.hpp"

#include <cerrno>
#include <cstdlib>

#include "engine/base/percent_encoding.hpp"
#include "engine/base/strings.hpp"
#include "io/http/http.hpp"
#include "tests/e2e/harness/raw_connection.hpp"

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
    const cluster::RawConnection connection{
        http_port, bytes_of(request), {.to = address, .timeout = timeout}};
    // Close with a reset, so that no port stays in TIME_WAIT.
    connection.set(SOL_SOCKET, SO_LINGER, linger{1, 0});
    std::string bytes;
    while (!bytes.contains(end_of_head)) {
        const ssize_t got = connection.read_into(bytes);
        if (got <= 0) return {0, got < 0 && errno == EAGAIN};
    }
    RawResponse answer;
    answer.head = bytes.substr(0, bytes.find(end_of_head));
    answer.status = static_cast<unsigned>(std::atoi(&answer.head[answer.head.find(' ')]));
    const std::size_t field = answer.head.find(length_field);
    if (field == std::string::npos) return answer;
    const std::size_t length = std::stoul(answer.head.substr(field + length_field.size()));
    answer.body = bytes.substr(answer.head.size() + end_of_head.size());
    while (answer.body.size() < length && connection.read_into(answer.body) > 0) {
    }
    return answer;
}

}  // namespace drover::agent::awkward
