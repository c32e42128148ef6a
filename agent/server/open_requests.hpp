// The requests that a server's engine has received and not yet answered, by ticket. Each gets
// exactly one response: the first one removes the request, and later ones are dropped.
#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <mutex>

#include "agent/metrics/series.hpp"
#include "agent/rpc/ask_server.hpp"
#include "engine/server/boundary.hpp"

namespace drover::agent {

// This class is thread-safe. Callbacks run without its lock, so they may send new requests.
class OpenRequests {
public:
    struct Request {
        OnResponse on_response;
        metrics::Series* timer{};  // null if this type of request is not timed
        Instant received_at;
        bool is_write{};
    };

    [[nodiscard]] server::Ticket add(Request request);
    void respond(server::Ticket ticket, ResponsePtr response);
    void respond_to_all(const ResponsePtr& response);

    [[nodiscard]] bool contains(server::Ticket ticket) const;
    [[nodiscard]] bool has_writes() const { return writes_ > 0; }

private:
    mutable std::mutex mutex_;
    std::map<server::Ticket, Request> requests_;
    std::uint64_t last_ticket_{};         // no request has the ticket 0
    std::atomic<std::size_t> writes_{0};  // changes only under the mutex
};

}  // namespace drover::agent
