// Caches the latest response to one query, and keeps it current with a blocking query. It is used
// only on the loop's thread.
#pragma once

#include <functional>
#include <memory>

#include "agent/dns/dns_server.hpp"
#include "engine/schema/request.pb.h"
#include "io/runtime/buffer_bytes.hpp"
#include "io/runtime/strand.hpp"

namespace drover::agent::dns {

class WatchedQuery {
public:
    // `on_answer` must not destroy this query. If `expects_failure` is set, the first read may be
    // stale.
    WatchedQuery(std::shared_ptr<io::Strand> loop, const Servers& servers, schema::Request request,
                 bool expects_failure, std::function<void()> on_answer);
    ~WatchedQuery();
    WatchedQuery(const WatchedQuery&) = delete;
    WatchedQuery& operator=(const WatchedQuery&) = delete;

    // Returns null before the first response. A failed query keeps the previous response.
    [[nodiscard]] const schema::Response* latest() const { return latest_.get(); }
    [[nodiscard]] std::size_t bytes() const { return bytes_; }
    [[nodiscard]] bool is_failing() const { return failures_ > 0; }

private:
    void ask(std::uint64_t after_index);
    void take(server::ResponsePtr response);

    const std::shared_ptr<io::Strand> loop_;  // shared, because a late response still posts to it
    const Servers& servers_;
    const schema::Request request_;
    const std::function<void()> on_answer_;
    const std::shared_ptr<WatchedQuery*> self_ = std::make_shared<WatchedQuery*>(this);
    server::ResponsePtr latest_;
    io::BufferBytes<io::Buffer::dns_cache> bytes_;
    std::optional<std::uint64_t> ticket_;
    io::Strand::Clock::time_point sent_at_;
    io::Strand::Timer timer_{};
    std::uint32_t failures_{};  // in a row
};

}  // namespace drover::agent::dns
