#include "io/runtime/elastic_pool.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

namespace drover::agent {

ElasticPool::ElasticPool(std::size_t regular, Duration moment, Limits limits)
    : regular_{std::max<std::size_t>(regular, 1)}, stall_timeout_{moment}, limits_{limits} {
    const std::lock_guard lock{mutex_};
    for (std::size_t i = 0; i < regular_; ++i) add_thread();
    monitor_ = std::thread{[this] { oversee(); }};
}

ElasticPool::~ElasticPool() { stop(); }

void ElasticPool::add_thread() {
    std::thread thread{[this] { run(); }};
    const auto id = thread.get_id();
    threads_.emplace(id, std::move(thread));
}

void ElasticPool::deliver(Lane lane, std::string owner, Work work, std::stop_token given_up) {
    {
        const std::lock_guard lock{mutex_};
        if (stopping_) return;
        // If all threads are busy, the first urgent item gets a new thread without the usual delay.
        const bool is_first = queues_.empty() || queues_.begin()->first.first != Lane::urgent;
        const bool all_busy = running_[0] + running_[1] + running_[2] >= threads_.size();
        if (lane == Lane::urgent && is_first && all_busy) add_thread();
        queues_[{lane, std::move(owner)}].waiting.push_back(
            {++delivered_, std::move(work), std::move(given_up)});
    }
    work_available_.notify_one();
    queue_filled_.notify_one();
}

std::size_t& ElasticPool::running_in(Lane lane) {
    return running_.at(static_cast<std::size_t>(lane));
}

// Prefers urgent work, then the owner with the fewest running items, then the oldest item.
ElasticPool::Queues::iterator ElasticPool::next_queue() {
    const auto rank = [](Queues::iterator one) {
        return std::tuple{one->first.first != Lane::urgent, one->second.running,
                          one->second.waiting.front().number};
    };
    auto best = queues_.end();
    for (auto one = queues_.begin(); one != queues_.end(); ++one) {
        const Lane lane = one->first.first;
        const Limit& limit = limits_.at(static_cast<std::size_t>(lane));
        if (one->second.waiting.empty() || one->second.running >= limit.per_owner ||
            running_in(lane) >= limit.total)
            continue;
        if (best == queues_.end() || rank(one) < rank(best)) best = one;
    }
    return best;
}

void ElasticPool::promote_canceled() {
    std::deque<Waiting> hurried;
    for (auto& [key, queue] : queues_) {
        for (Waiting& one : queue.waiting) {
            if (one.given_up.stop_requested())
                hurried.push_back({one.number, std::exchange(one.work, nullptr), {}});
        }
        std::erase_if(queue.waiting, [](const Waiting& one) { return !one.work; });
    }
    if (hurried.empty()) return;
    std::erase_if(queues_, [](const auto& one) {
        return one.second.waiting.empty() && one.second.running == 0;
    });
    auto& urgent = queues_[{Lane::urgent, {}}].waiting;
    for (Waiting& one : hurried) urgent.push_back(std::move(one));
    work_available_.notify_all();
}

std::size_t ElasticPool::threads() const {
    const std::lock_guard lock{mutex_};
    return threads_.size();
}

void ElasticPool::run() {
    std::unique_lock lock{mutex_};
    while (true) {
        auto queue = queues_.end();
        const auto called = [&] { return stopping_ || (queue = next_queue()) != queues_.end(); };
        if (threads_.size() <= regular_) {
            work_available_.wait(lock, called);
        } else if (!called()) {
            const auto self = threads_.find(std::this_thread::get_id());
            exited_.push_back(std::move(self->second));
            threads_.erase(self);
            queue_filled_.notify_one();
            return;
        }
        if (stopping_) return;
        Work work = std::move(queue->second.waiting.front().work);
        queue->second.waiting.pop_front();
        ++taken_;
        ++queue->second.running;
        ++running_in(queue->first.first);
        lock.unlock();
        work();
        work = nullptr;  // free the captured data, which may be large, before waiting
        lock.lock();
        --running_in(queue->first.first);
        if (--queue->second.running == 0 && queue->second.waiting.empty()) queues_.erase(queue);
    }
}

// Adds a thread when the pool stalls. Threads are added only for work that is within its lane's
// limits, so those limits also bound the number of threads.
void ElasticPool::oversee() {
    std::unique_lock lock{mutex_};
    while (!stopping_) {
        queue_filled_.wait(
            lock, [this] { return stopping_ || taken_ != delivered_ || !exited_.empty(); });
        const std::uint64_t before = taken_;
        queue_filled_.wait_for(lock, stall_timeout_, [this] { return stopping_; });
        if (stopping_) return;
        promote_canceled();
        const bool all_busy = running_[0] + running_[1] + running_[2] >= threads_.size();
        if (taken_ == before && all_busy && next_queue() != queues_.end()) add_thread();
        auto left = std::exchange(exited_, {});
        lock.unlock();
        join(std::move(left));
        lock.lock();
    }
}

void ElasticPool::join(std::vector<std::thread> threads) const {
    for (std::thread& thread : threads) {
        if (thread.joinable()) thread.join();
    }
}

void ElasticPool::stop() {
    {
        const std::lock_guard lock{mutex_};
        stopping_ = true;
    }
    work_available_.notify_all();
    queue_filled_.notify_all();
    if (monitor_.joinable()) monitor_.join();
    // The set of threads no longer changes.
    std::vector<std::thread> all;
    {
        const std::lock_guard lock{mutex_};
        for (auto& [id, thread] : threads_) all.push_back(std::move(thread));
        for (auto& thread : exited_) all.push_back(std::move(thread));
    }
    join(std::move(all));
}

}  // namespace drover::agent
