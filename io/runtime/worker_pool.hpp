// A share of the BlockingPool for what must not hold up an engine or a socket: answering queries
// from a view, computing plans, writing snapshot files. First come, first served; the queue is
// bounded.
#pragma once

#include <condition_variable>
#include <cstddef>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <mutex>

#include "engine/base/time.hpp"
#include "io/runtime/buffer_bytes.hpp"

namespace drover::io {

class BlockingPool;

struct WorkerPoolOptions {
    unsigned threads = 2;  // at most
    std::size_t queue_bytes_max = std::size_t{64} << 20;
};

class WorkerPool {
public:
    using Work = std::function<void()>;

    explicit WorkerPool(WorkerPoolOptions options = {});
    ~WorkerPool();
    WorkerPool(const WorkerPool&) = delete;
    WorkerPool& operator=(const WorkerPool&) = delete;

    // False: the queue is full (or stopped) and the work was not taken; a request is then answered
    // "overloaded". `bytes` is what the work holds on to, about.
    [[nodiscard]] bool offer(Work work, std::size_t bytes);
    // The work of a lane runs in order and on one thread at a time, so it leaves the other threads
    // free. Lanes take turns, and each has a queue of its own. `lane` is any number above zero.
    [[nodiscard]] bool offer_in_lane(unsigned lane, Work work, std::size_t bytes);
    // How long the oldest work outside the lanes has waited for a thread.
    [[nodiscard]] Duration longest_wait() const;
    // For work that an engine asked for, of which there is never more than it has outstanding.
    void deliver(Work work);
    // Finishes what has begun and drops the rest; no work runs after it returns.
    void stop();

private:
    struct Queued {
        Work work;
        std::size_t bytes;
        Instant since;
    };
    struct Lane {
        std::deque<Queued> queue;
        BufferBytes<Buffer::worker_queues> bytes;
        unsigned running = 0;
    };
    using Lanes = std::map<unsigned, Lane>;  // 0 holds the work outside the lanes
    bool enqueue(unsigned lane, Work work, std::size_t bytes, bool always);
    [[nodiscard]] Lanes::iterator next_lane();  // with the mutex held
    void add_worker();                          // with the mutex held
    void run();

    const WorkerPoolOptions options_;
    const std::shared_ptr<BlockingPool> pool_;
    mutable std::mutex mutex_;
    std::condition_variable left_;
    Lanes lanes_;
    unsigned last_lane_ = 0;
    bool stopping_ = false;
    unsigned workers_ = 0;      // that the pool runs or is to run
    bool is_starting_ = false;  // one of them has not begun yet
};

}  // namespace drover::io
