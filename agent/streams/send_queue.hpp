// Hands on items in order, and keeps those for which there is no room at the moment. Whoever
// produces them must not do so without bound.
#pragma once

#include <deque>
#include <functional>
#include <mutex>
#include <utility>

namespace drover::agent {

template <class Item>
class QueueOf {
public:
    // False: no room; go_on() is called when there is some. It must not call back.
    using Give = std::function<bool(Item&)>;
    explicit QueueOf(Give give) : give_{std::move(give)} {}

    void add(Item item) {
        const std::lock_guard lock{mutex_};
        items_.push_back(std::move(item));
        flush();
    }
    void go_on() {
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
