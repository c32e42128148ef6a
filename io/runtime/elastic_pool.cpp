#include "io/runtime/elastic_pool.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include "io/runtime/blocking_pool.hpp"
#include "io/runtime/cancel_scope.hpp"
#include "io/runtime/shared_instance.hpp"

namespace drover::agent {

ElasticPool::ElasticPool(std::size_t regular, Duration moment, Limits limits)
    : regular_{std::max<std::size_t>(regular, 1)},
      stall_timeout_{moment},
      limits_{limits},
      pool_{io::shared_instance<io::BlockingPool>()} {}

ElasticPool::~ElasticPool() { stop(); }

void ElasticPool::add_thread() {
    ++threads_;
    pool_->run([this] { run(); });
}

// A thread that takes work adds the next one, so one thread that is not busy yet is enough.
void ElasticPool::add_regular_thread() {
    if (threads_ < regular_ && are_all_busy() && next_queue() != queues_.end()) add_thread();
}

void ElasticPool::deliver(Lane lane, std::string owner, Work work, std::stop_token given_up) {
    const std::lock_guard lock{mutex_};
    if (stopping_) return;
    // If all threads are busy, the first urgent item gets a new thread without the usual delay.
    const bool is_first = queues_.empty() || queues_.begin()->first.first != Lane::urgent;
    if (lane == Lane::urgent && is_first && are_all_busy()) add_thread();
    queues_[{lane, std::move(owner)}].waiting.push_back(
        {++delivered_, std::move(work), std::move(given_up)});
    add_regular_thread();
    oversee_later();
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
    add_regular_thread();
}

std::size_t ElasticPool::threads() const {
    const std::lock_guard lock{mutex_};
    return threads_;
}

void ElasticPool::run() {
    const io::CancelScope scope{[this] { return is_canceled_.load(); }};
    std::unique_lock lock{mutex_};
    for (auto queue = next_queue(); !stopping_ && queue != queues_.end(); queue = next_queue()) {
        Work work = std::move(queue->second.waiting.front().work);
        queue->second.waiting.pop_front();
        ++taken_;
        ++queue->second.running;
        ++running_in(queue->first.first);
        add_regular_thread();
        lock.unlock();
        work();
        work = nullptr;  // free the captured data, which may be large, before waiting
        lock.lock();
        --running_in(queue->first.first);
        if (--queue->second.running == 0 && queue->second.waiting.empty()) queues_.erase(queue);
    }
    --threads_;
    left_.notify_all();
}

void ElasticPool::oversee_later() {
    if (taken_ == delivered_ || std::exchange(is_overseen_, true)) return;
    overseer_.after(stall_timeout_, [this, before = taken_] { oversee(before); });
}

// Adds a thread when the work stalls. Threads are added only for work that is within its lane's
// limits, so those limits also bound the number of threads.
void ElasticPool::oversee(std::uint64_t taken_before) {
    const std::lock_guard lock{mutex_};
    is_overseen_ = false;
    if (stopping_) return;
    promote_canceled();
    if (taken_ == taken_before && are_all_busy() && next_queue() != queues_.end()) add_thread();
    oversee_later();
}

void ElasticPool::stop() {
    overseer_.stop();
    std::unique_lock lock{mutex_};
    stopping_ = true;
    const auto is_idle = [this] { return threads_ == 0; };
    is_canceled_ = !left_.wait_for(lock, std::chrono::seconds{2}, is_idle);
    left_.wait(lock, is_idle);
}

}  // namespace drover::agent
