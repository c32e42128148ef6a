#include "io/runtime/poller.hpp"

#include <condition_variable>
#include <mutex>
#include <thread>
#include <utility>

#include "io/runtime/strand.hpp"

namespace drover::agent {

struct Poller::Handle::Item {
    Callback look;
    io::Strand::Timer timer{};
    bool over{false};
    bool again{false};
    std::optional<std::thread::id> running_on{};  // the thread that is running the callback
};

struct Poller::Handle::Queue {
    // Requires the mutex.
    void plan(const std::shared_ptr<Item>& item, Duration delay) {
        strand.cancel(item->timer);
        item->timer = strand.after(delay, [this, item] { invoke(item); });
    }

    void invoke(const std::shared_ptr<Item>& item) {
        std::unique_lock lock{mutex};
        if (item->over) return;
        item->running_on = std::this_thread::get_id();
        item->again = false;
        lock.unlock();
        const std::optional<Duration> next = item->look();
        lock.lock();
        item->running_on.reset();
        item->over = item->over || !next;
        if (!item->over) plan(item, item->again ? Duration{} : *next);
        done.notify_all();
    }

    std::mutex mutex;              // guards the items
    std::condition_variable done;  // signaled when a callback returns
    io::Strand strand;
};

Poller::Handle::Handle(std::shared_ptr<Queue> queue, std::shared_ptr<Item> item)
    : queue_{std::move(queue)}, item_{std::move(item)} {}

Poller::Handle::~Handle() {
    std::unique_lock lock{queue_->mutex};
    item_->over = true;
    queue_->strand.cancel(item_->timer);
    if (item_->running_on == std::this_thread::get_id()) return;
    queue_->done.wait(lock, [this] { return !item_->running_on; });
}

void Poller::Handle::soon() const {
    const std::lock_guard lock{queue_->mutex};
    if (item_->running_on) {
        item_->again = true;
    } else if (!item_->over) {
        queue_->plan(item_, {});
    }
}

Poller::Poller() : queue_{std::make_shared<Handle::Queue>()} {}

Poller::~Poller() { queue_->strand.stop(); }

std::unique_ptr<Poller::Handle> Poller::begin(Callback look) {
    auto item = std::make_shared<Handle::Item>();
    item->look = std::move(look);
    const std::lock_guard lock{queue_->mutex};
    queue_->plan(item, {});
    return std::unique_ptr<Handle>{new Handle{queue_, std::move(item)}};
}

}  // namespace drover::agent
