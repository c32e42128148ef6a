// The latest answer to one query, which a blocking query keeps fresh. It lives on the loop's
// thread.
#pragma once

#include <functional>
#include <memory>

#include "agent/dns/dns_server.hpp"
#include "engine/schema/request.pb.h"
#include "io/net/socket_loop.hpp"

namespace drover::agent::dns {

class FollowedQuery {
public:
    // `on_answer` must not destroy this query. With `expects_trouble` the first answer may be
    // stale.
    FollowedQuery(std::shared_ptr<SocketLoop> loop, const Servers& servers, schema::Request request,
                  bool expects_trouble, std::function<void()> on_answer);
    ~FollowedQuery();
    FollowedQuery(const FollowedQuery&) = delete;
    FollowedQuery& operator=(const FollowedQuery&) = delete;

    // Null before the first answer. A failure leaves it as it is.
    [[nodiscard]] const schema::Response* latest() const { return latest_.get(); }
    [[nodiscard]] bool has_trouble() const { return failures_ > 0; }

private:
    void ask(std::uint64_t after_index);
    void take(server::ResponsePtr response);

    const std::shared_ptr<SocketLoop> loop_;  // a late answer still posts to it
    const Servers& servers_;
    const schema::Request request_;
    const std::function<void()> on_answer_;
    const std::shared_ptr<FollowedQuery*> self_ = std::make_shared<FollowedQuery*>(this);
    server::ResponsePtr latest_;
    std::optional<std::uint64_t> asked_;
    SocketLoop::Clock::time_point asked_at_;
    SocketLoop::Timer timer_{};
    int failures_{};
};

}  // namespace drover::agent::dns
