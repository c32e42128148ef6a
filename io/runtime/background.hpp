// Runs single calls that block in the BlockingPool.
#pragma once

#include <functional>
#include <future>
#include <memory>
#include <utility>

#include "io/runtime/blocking_pool.hpp"
#include "io/runtime/shared_instance.hpp"

namespace drover::io {

// A call that runs while its caller goes on. The destructor waits for it. If the pool has no thread
// to spare, the constructor makes the call itself.
template <class Value>
class BackgroundCall {
public:
    explicit BackgroundCall(std::function<Value()> call) {
        const auto task = std::make_shared<std::packaged_task<Value()>>(std::move(call));
        result_ = task->get_future();
        if (!pool_->try_run([task] { (*task)(); })) (*task)();
    }
    ~BackgroundCall() {
        if (result_.valid()) result_.wait();
    }
    BackgroundCall(const BackgroundCall&) = delete;
    BackgroundCall& operator=(const BackgroundCall&) = delete;

    // Waits for the result. Call this only once.
    [[nodiscard]] Value get() { return result_.get(); }

private:
    const std::shared_ptr<BlockingPool> pool_ = shared_instance<BlockingPool>();
    std::future<Value> result_;
};

// For an object whose destructor blocks, or waits for the calling thread.
inline void destroy_in_background(std::shared_ptr<void> object) {
    shared_instance<BlockingPool>()->run([last_owner = std::move(object)] {});
}

}  // namespace drover::io
