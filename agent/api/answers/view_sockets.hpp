// The WebSockets of /v1/view/socket, each of which carries all subscriptions of one browser tab.
// This is the host of views::Feeds, which decides when to query and what to send.
#pragma once

#include <memory>

#include "agent/api/http/exchange.hpp"

namespace drover::agent {

// Thread-safe.
class ViewSockets {
public:
    explicit ViewSockets(Backend& backend);
    ~ViewSockets();
    ViewSockets(const ViewSockets&) = delete;
    ViewSockets& operator=(const ViewSockets&) = delete;

    void accept(const ExchangePtr& exchange);
    // Closes all sockets. The backend is not used after this call.
    void stop();

private:
    class Impl;
    std::unique_ptr<Impl> impl_;
};

}  // namespace drover::agent
