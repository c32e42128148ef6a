// A connection to a container engine that carries plain bytes both ways, as the input and output of
// a command need it. One thread may send while another receives.
#pragma once

#include <memory>
#include <mutex>
#include <string>
#include <string_view>

#include "drivers/shared/container/engine_address.hpp"
#include "engine/base/result.hpp"

namespace drover::drivers {

class EngineConnection {
public:
    EngineConnection();

    [[nodiscard]] Result<void> open(const EngineAddress& address);
    // Both wait, and give false once the connection has ended. `receive` appends what has come.
    [[nodiscard]] bool send(std::string_view bytes);
    [[nodiscard]] bool receive(std::string& bytes);
    void close_output() const;
    // Ends it both ways, and wakes a thread that waits in it.
    void close() const;

private:
    // Repeats a call of libcurl that would block, once the socket is ready for `event`.
    template <class Call>
    [[nodiscard]] bool when_ready(short event, Call call);

    std::mutex mutex_;  // a handle of libcurl serves one thread at a time
    std::unique_ptr<void, void (*)(void*)> handle_;
    int socket_ = -1;  // the handle's
};

}  // namespace drover::drivers
