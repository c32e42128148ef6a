#include "io/runtime/poller.hpp"

#include <condition_variable>
#include <map>
#include <mutex>
#include <utility>

namespace drover::agent {
namespace {

using Clock = std::chrono::steady_clock;

}  // namespace

struct Rounds::Turn::Item {
    Look look;
    Clock::time_point due;  // its place in the queue
    bool over{false};
    bool again{false};
    std::optional<std::thread::id> looking{};  // who does
};

struct Rounds::Turn::Queue {
    std::mutex mutex;
    std::condition_variable news;  // an earlier look is due, or the end
    std::condition_variable done;  // a look has ended
    std::multimap<Clock::time_point, std::shared_ptr<Item>> waiting;
    bool stopping{false};

    void put(const std::shared_ptr<Item>& item, Clock::time_point due) {
        item->due = due;
        waiting.emplace(due, item);
        news.notify_one();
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
                news.wait(lock);
            } else if (const auto due = waiting.begin()->first; due > Clock::now()) {
                news.wait_until(lock, due);
            } else {
                look_at(waiting.extract(waiting.begin()).mapped(), lock);
            }
        }
    }

    void look_at(const std::shared_ptr<Item>& item, std::unique_lock<std::mutex>& lock) {
        item->looking = std::this_thread::get_id();
        item->again = false;
        lock.unlock();
        const std::optional<Duration> next = item->look();
        lock.lock();
        item->looking.reset();
        item->over = item->over || !next;
        if (!item->over) put(item, Clock::now() + (item->again ? Duration{0} : *next));
        done.notify_all();
    }
};

Rounds::Turn::Turn(std::shared_ptr<Queue> queue, std::shared_ptr<Item> item)
    : queue_{std::move(queue)}, item_{std::move(item)} {}

Rounds::Turn::~Turn() {
    std::unique_lock lock{queue_->mutex};
    item_->over = true;
    queue_->take_out(item_);
    if (item_->looking == std::this_thread::get_id()) return;
    queue_->done.wait(lock, [this] { return !item_->looking; });
}

void Rounds::Turn::soon() const {
    const std::lock_guard lock{queue_->mutex};
    if (item_->looking) {
        item_->again = true;
    } else if (queue_->take_out(item_)) {
        queue_->put(item_, Clock::now());
    }
}

Rounds::Rounds(unsigned threads) : queue_{std::make_shared<Turn::Queue>()} {
    for (unsigned i = 0; i < threads; ++i)
        threads_.emplace_back([queue = queue_] { queue->run(); });
}

Rounds::~Rounds() {
    {
        const std::lock_guard lock{queue_->mutex};
        queue_->stopping = true;
    }
    queue_->news.notify_all();
    for (std::thread& thread : threads_) thread.join();
}

std::unique_ptr<Rounds::Turn> Rounds::begin(Look look) {
    auto item = std::make_shared<Turn::Item>();
    item->look = std::move(look);
    const std::lock_guard lock{queue_->mutex};
    queue_->put(item, Clock::now());
    return std::unique_ptr<Turn>{new Turn{queue_, std::move(item)}};
}

}  // namespace drover::agent
