#include "drivers/shared/container/runtime/runtime_connection.hpp"

#include <poll.h>
#include <sys/socket.h>

#include <array>
#include <utility>

namespace drover::drivers {

Result<void> RuntimeConnection::open(const RuntimeAddress& address) {
    io::CurlRequest request = address.request_for("/");
    request.connection.sends_no_request = true;
    const CURLcode code = transfer_.emplace(std::move(request)).perform();
    if (code != CURLE_OK)
        return fail(Errc::overloaded, address.no_answer(::curl_easy_strerror(code)));
    ::curl_easy_getinfo(transfer_->handle(), CURLINFO_ACTIVESOCKET, &socket_);
    return {};
}

template <class Call>
bool RuntimeConnection::when_ready(short event, Call call) {
    while (true) {
        std::unique_lock lock{mutex_};
        const CURLcode code = call();
        lock.unlock();
        if (code != CURLE_AGAIN) return code == CURLE_OK;
        pollfd wanted{socket_, event, 0};
        ::poll(&wanted, 1, -1);
    }
}

bool RuntimeConnection::send(std::string_view bytes) {
    while (!bytes.empty()) {
        std::size_t sent = 0;
        const auto call = [&] {
            return ::curl_easy_send(transfer_->handle(), bytes.data(), bytes.size(), &sent);
        };
        if (!when_ready(POLLOUT, call)) return false;
        bytes.remove_prefix(sent);
    }
    return true;
}

bool RuntimeConnection::receive(std::string& bytes) {
    std::array<char, 16384> part{};
    std::size_t got = 0;
    const auto call = [&] {
        return ::curl_easy_recv(transfer_->handle(), part.data(), part.size(), &got);
    };
    if (!when_ready(POLLIN, call) || got == 0) return false;
    bytes.append(part.data(), got);
    return true;
}

void RuntimeConnection::close_output() const { ::shutdown(socket_, SHUT_WR); }

void RuntimeConnection::close() const { ::shutdown(socket_, SHUT_RDWR); }

}  // namespace drover::drivers
