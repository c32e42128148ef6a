#include "io/runtime/poller.hpp"

#include <condition_variable>
#include <map>
#include <mutex>
#include <utility>

namespace drover::agent {
namespace {

using Clock = std::chrono::steady_clock;

}  // namespace

struct Poller::Handle::Item {
    Callback look;
    Clock::time_point due;  // the item's key in Queue::waiting
    bool over{false};
    bool again{false};
    std::optional<std::thread::id> running_on{};  // the thread that is running the callback
};

struct Poller::Handle::Queue {
    std::mutex mutex;
    std::condition_variable wakeup;  // signaled when an item is queued, and on shutdown
    std::condition_variable done;    // signaled when a callback returns
    std::multimap<Clock::time_point, std::shared_ptr<Item>> waiting;
    bool stopping{false};

    void put(const std::shared_ptr<Item>& item, Clock::time_point due) {
        item->due = due;
        waiting.emplace(due, item);
        wakeup.notify_one();
    }
    bool take_out(const std::shared_ptr<Item>& item) {
        const auto [begin, end] = waiting.equal_range(item->due);
        for (auto at = begin; at != end; ++at) {
            if (at->second != item) continue;
            waiting.erase(at);
            return true;
        }
        return false;
    }

    void run() {
        std::unique_lock lock{mutex};
        while (!stopping) {
            if (waiting.empty()) {
                wakeup.wait(lock);
            } else if (const auto due = waiting.begin()->first; due > Clock::now()) {
                wakeup.wait_until(lock, due);
            } else {
                invoke(waiting.extract(waiting.begin()).mapped(), lock);
            }
        }
    }

    void invoke(const std::shared_ptr<Item>& item, std::unique_lock<std::mutex>& lock) {
        item->running_on = std::this_thread::get_id();
        item->again = false;
        lock.unlock();
        const std::optional<Duration> next = item->look();
        lock.lock();
        item->running_on.reset();
        item->over = item->over || !next;
        if (!item->over) put(item, Clock::now() + (item->again ? Duration{0} : *next));
        done.notify_all();
    }
};

Poller::Handle::Handle(std::shared_ptr<Queue> queue, std::shared_ptr<Item> item)
    : queue_{std::move(queue)}, item_{std::move(item)} {}

Poller::Handle::~Handle() {
    std::unique_lock lock{queue_->mutex};
    item_->over = true;
    queue_->take_out(item_);
    if (item_->running_on == std::this_thread::get_id()) return;
    queue_->done.wait(lock, [this] { return !item_->running_on; });
}

void Poller::Handle::soon() const {
    const std::lock_guard lock{queue_->mutex};
    if (item_->running_on) {
        item_->again = true;
    } else if (queue_->take_out(item_)) {
        queue_->put(item_, Clock::now());
    }
}

Poller::Poller(unsigned threads) : queue_{std::make_shared<Handle::Queue>()} {
    for (unsigned i = 0; i < threads; ++i)
        threads_.emplace_back([queue = queue_] { queue->run(); });
}

Poller::~Poller() {
    {
        const std::lock_guard lock{queue_->mutex};
        queue_->stopping = true;
    }
    queue_->wakeup.notify_all();
    for (std::thread& thread : threads_) thread.join();
}

std::unique_ptr<Poller::Handle> Poller::begin(Callback look) {
    auto item = std::make_shared<Handle::Item>();
    item->look = std::move(look);
    const std::lock_guard lock{queue_->mutex};
    queue_->put(item, Clock::now());
    return std::unique_ptr<Handle>{new Handle{queue_, std::move(item)}};
}

}  // namespace drover::agent
