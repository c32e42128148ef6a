// The threads for heavy work.
#include "io/runtime/worker_pool.hpp"

#include <algorithm>

#include "io/runtime/clock.hpp"

namespace drover::io {
namespace {

// Charged for every piece of work beside what it says it holds.
constexpr std::size_t work_overhead = 256;

}  // namespace

WorkerPool::WorkerPool(WorkerPoolOptions options) : options_{options} {
    for (unsigned i = 0; i < std::max(1U, options_.threads); ++i) {
        threads_.emplace_back([this] { run(); });
    }
}

WorkerPool::~WorkerPool() { stop(); }

void WorkerPool::stop() {
    {
        const std::lock_guard lock{mutex_};
        stopping_ = true;
    }
    wake_.notify_all();
    for (std::thread& thread : threads_) {
        if (thread.joinable()) thread.join();
    }
}

bool WorkerPool::offer(Work work, std::size_t bytes) {
    return offer_in_lane(0, std::move(work), bytes);
}

bool WorkerPool::offer_in_lane(unsigned lane, Work work, std::size_t bytes) {
    return enqueue(lane, std::move(work), bytes + work_overhead, false);
}

void WorkerPool::deliver(Work work) { (void)enqueue(0, std::move(work), work_overhead, true); }

Duration WorkerPool::longest_wait() const {
    const std::lock_guard lock{mutex_};
    const auto common = lanes_.find(0);
    if (common == lanes_.end() || common->second.queue.empty()) return Duration::zero();
    return now() - common->second.queue.front().since;
}

bool WorkerPool::enqueue(unsigned lane, Work work, std::size_t bytes, bool always) {
    {
        const std::lock_guard lock{mutex_};
        if (stopping_) return false;
        Lane& chosen = lanes_[lane];
        if (!always && chosen.bytes + bytes > options_.queue_bytes_max) return false;
        chosen.bytes += bytes;
        chosen.queue.push_back(Queued{std::move(work), bytes, now()});
    }
    wake_.notify_one();
    return true;
}

WorkerPool::Lanes::iterator WorkerPool::next_lane() {
    const auto is_ready = [](const Lanes::value_type& one) {
        return !one.second.queue.empty() && (one.first == 0 || one.second.running == 0);
    };
    const auto later = std::find_if(lanes_.upper_bound(last_lane_), lanes_.end(), is_ready);
    return later != lanes_.end() ? later : std::find_if(lanes_.begin(), lanes_.end(), is_ready);
}

void WorkerPool::run() {
    std::unique_lock lock{mutex_};
    while (true) {
        wake_.wait(lock, [this] { return stopping_ || next_lane() != lanes_.end(); });
        if (stopping_) return;
        const auto chosen = next_lane();
        last_lane_ = chosen->first;
        Lane& lane = chosen->second;
        Queued next = std::move(lane.queue.front());
        lane.queue.pop_front();
        ++lane.running;
        // The lane that this thread has just left may be ready for another thread.
        if (lanes_.size() > 1 && next_lane() != lanes_.end()) wake_.notify_one();
        lock.unlock();
        next.work();
        next.work = nullptr;  // what it holds may be large: let it go before waiting
        lock.lock();
        --lane.running;
        lane.bytes -= next.bytes;
    }
}

}  // namespace drover::io
