// Delivers items in order, and queues them while the consumer is full. The queue has no size limit,
// so the producer needs its own flow control.
#pragma once

#include <deque>
#include <functional>
#include <mutex>
#include <utility>

namespace drover::agent {

template <class Item>
class SendQueue {
public:
    // Returns false if the consumer is full; the consumer calls resume() once it has capacity. The
    // function must not call back into the queue.
    using Give = std::function<bool(Item&)>;
    explicit SendQueue(Give give) : give_{std::move(give)} {}

    void add(Item item) {
        const std::lock_guard lock{mutex_};
        items_.push_back(std::move(item));
        flush();
    }
    void resume() {
        const std::lock_guard lock{mutex_};
        flush();
    }

private:
    void flush() {
        while (!items_.empty() && give_(items_.front())) items_.pop_front();
    }

    const Give give_;
    std::mutex mutex_;
    std::deque<Item> items_;
};

}  // namespace drover::agent
