// A raw, bidirectional connection to a container runtime, used for the streams of `alloc exec`. One
// thread may send while another receives.
#pragma once

#include <mutex>
#include <optional>
#include <string>
#include <string_view>

#include "drivers/shared/container/runtime/runtime_address.hpp"
#include "engine/base/result.hpp"
#include "io/curl/curl_transfer.hpp"

namespace drover::drivers {

class RuntimeConnection {
public:
    [[nodiscard]] Result<void> open(const RuntimeAddress& address);
    // Both calls block, and return false once the connection is closed. receive() appends to
    // `bytes`.
    [[nodiscard]] bool send(std::string_view bytes);
    [[nodiscard]] bool receive(std::string& bytes);
    void close_output() const;
    // Shuts down both directions, which wakes any thread that is blocked on the connection.
    void close() const;

private:
    // Retries a libcurl call that would block, each time the socket becomes ready for `event`.
    template <class Call>
    [[nodiscard]] bool when_ready(short event, Call call);

    std::mutex mutex_;                          // a libcurl handle is not thread-safe
    std::optional<io::CurlTransfer> transfer_;  // set by open()
    int socket_ = -1;                           // owned by transfer_
};

}  // namespace drover::drivers
