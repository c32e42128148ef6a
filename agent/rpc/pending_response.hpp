// Lets a thread that may block wait for the response to one request.
#pragma once

#include <atomic>
#include <future>
#include <memory>
#include <stop_token>
#include <utility>

#include "agent/rpc/ask_server.hpp"

namespace drover::agent {

class PendingResponse {
public:
    // The callback may outlive this object. Only its first call counts.
    [[nodiscard]] OnResponse callback() const {
        return [shared = shared_](ResponsePtr response) {
            if (!shared->is_set.test_and_set()) shared->promise.set_value(std::move(response));
        };
    }

    // Returns null if the time is up or `stopped` is triggered. Call this only once.
    [[nodiscard]] ResponsePtr wait(Duration timeout, const std::stop_token& stopped = {}) {
        const std::stop_callback on_stop{stopped, [this] { callback()(nullptr); }};
        return response_.wait_for(timeout) == std::future_status::ready ? response_.get() : nullptr;
    }

private:
    struct Shared {
        std::promise<ResponsePtr> promise;
        std::atomic_flag is_set;
    };
    std::shared_ptr<Shared> shared_ = std::make_shared<Shared>();
    std::future<ResponsePtr> response_ = shared_->promise.get_future();
};

}  // namespace drover::agent
