// The threads for heavy work.
#include "io/runtime/worker_pool.hpp"

#include <algorithm>

#include "io/runtime/blocking_pool.hpp"
#include "io/runtime/clock.hpp"
#include "io/runtime/shared_instance.hpp"

namespace drover::io {
namespace {

// Charged for every piece of work beside what it says it holds.
constexpr std::size_t work_overhead = 256;

}  // namespace

WorkerPool::WorkerPool(WorkerPoolOptions options)
    : options_{options}, pool_{shared_instance<BlockingPool>()} {}

WorkerPool::~WorkerPool() { stop(); }

void WorkerPool::stop() {
    Lanes dropped;  // destroyed without the lock
    std::unique_lock lock{mutex_};
    stopping_ = true;
    left_.wait(lock, [this] { return workers_ == 0; });
    dropped.swap(lanes_);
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
    const std::lock_guard lock{mutex_};
    if (stopping_) return false;
    Lane& chosen = lanes_[lane];
    if (!always && chosen.bytes + bytes > options_.queue_bytes_max) return false;
    chosen.bytes += bytes;
    chosen.queue.push_back(Queued{std::move(work), bytes, now()});
    add_worker();
    return true;
}

// A worker that takes work adds the next one, so one starting worker is enough.
void WorkerPool::add_worker() {
    if (is_starting_ || workers_ >= std::max(1U, options_.threads) || next_lane() == lanes_.end()) {
        return;
    }
    ++workers_;
    is_starting_ = true;
    pool_->run([this] { run(); });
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
    is_starting_ = false;
    while (!stopping_ && next_lane() != lanes_.end()) {
        const auto chosen = next_lane();
        last_lane_ = chosen->first;
        Lane& lane = chosen->second;
        Queued next = std::move(lane.queue.front());
        lane.queue.pop_front();
        ++lane.running;
        add_worker();
        lock.unlock();
        next.work();
        next.work = nullptr;  // what it holds may be large: let it go before waiting
        lock.lock();
        --lane.running;
        lane.bytes -= next.bytes;
    }
    --workers_;
    left_.notify_all();
}

}  // namespace drover::io
