// A TCP connection for tests that send what an HTTP client would not: invalid bytes, half a
// request, or nothing at all. It reads only when it is asked to.
#pragma once

#include <arpa/inet.h>
#include <gtest/gtest.h>
#include <sys/socket.h>

#include <array>
#include <string>
#include <string_view>

#include "io/os/files/posix.hpp"
#include "tests/agent/support.hpp"

namespace drover::agent::cluster {

struct ConnectionOptions {
    std::string to{"127.0.0.1"};
    std::uint32_t from{INADDR_ANY};
    std::chrono::milliseconds timeout{patience};  // of each send and read
    int receive_buffer{};                         // 0 keeps the kernel's size
};

class RawConnection {
public:
    // Sends `bytes` at once. The test fails unless the connection is made.
    explicit RawConnection(int port, std::string_view bytes = {},
                           const ConnectionOptions& options = {}) {
        if (options.receive_buffer != 0) set(SOL_SOCKET, SO_RCVBUF, options.receive_buffer);
        set(IPPROTO_IP, IP_BIND_ADDRESS_NO_PORT, 1);  // connect() chooses the port
        sockaddr_in address{AF_INET, 0, {htonl(options.from)}, {}};
        const auto* const generic = reinterpret_cast<const sockaddr*>(&address);
        EXPECT_EQ(::bind(descriptor(), generic, sizeof address), 0);
        address.sin_port = htons(static_cast<std::uint16_t>(port));
        EXPECT_EQ(::inet_pton(AF_INET, options.to.c_str(), &address.sin_addr), 1);
        EXPECT_EQ(::connect(descriptor(), generic, sizeof address), 0);
        const timeval limit{options.timeout.count() / 1000, options.timeout.count() % 1000 * 1000};
        set(SOL_SOCKET, SO_RCVTIMEO, limit);
        set(SOL_SOCKET, SO_SNDTIMEO, limit);
        send(bytes);
    }

    [[nodiscard]] int descriptor() const { return socket_.get(); }
    template <class Value>
    void set(int level, int option, const Value& value) const {
        ::setsockopt(descriptor(), level, option, &value, sizeof value);
    }

    // A failure is no error: an agent may respond and close before it has read the whole request.
    bool send(std::string_view bytes) const {
        while (!bytes.empty()) {
            const ssize_t sent = ::send(descriptor(), bytes.data(), bytes.size(), MSG_NOSIGNAL);
            if (sent <= 0) return false;
            bytes.remove_prefix(static_cast<std::size_t>(sent));
        }
        return true;
    }

    // Appends the next bytes, and returns the result of recv().
    ssize_t read_into(std::string& bytes, int flags = 0) const {
        std::array<char, 16384> buffer{};
        const ssize_t got = ::recv(descriptor(), buffer.data(), buffer.size(), flags);
        if (got > 0) bytes.append(buffer.data(), static_cast<std::size_t>(got));
        return got;
    }

    // Returns the next bytes, or an empty string if none arrive.
    [[nodiscard]] std::string read(int flags = 0) const {
        std::string bytes;
        read_into(bytes, flags);
        return bytes;
    }

    [[nodiscard]] bool receives(const std::string& expected) const {
        for (std::string bytes; !mentions(bytes, expected);) {
            if (read_into(bytes) <= 0) return false;
        }
        return true;
    }

    [[nodiscard]] bool ends_without_a_response() const {
        std::string bytes;
        return read_into(bytes) == 0;
    }

private:
    drivers::UniqueFd socket_{::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)};
};

}  // namespace drover::agent::cluster
