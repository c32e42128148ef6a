// The one pool for work that may block. It starts a thread when no thread is idle, and a thread
// exits after a second without work. Components do not use it directly. They use a Strand, a
// WorkerPool or an ElasticPool, which limit how many threads one component can occupy. For a
// single call they use background.hpp.
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <thread>

#include "engine/base/time.hpp"

namespace drover::io {

class BlockingPool {
public:
    using Work = std::function<void()>;

    // The default limit is above the sum of the limits of all of an agent's components.
    explicit BlockingPool(std::size_t threads_max = 1024,
                          Duration idle_time = std::chrono::seconds{1});
    // Waits for the work that was given to run().
    ~BlockingPool();
    BlockingPool(const BlockingPool&) = delete;
    BlockingPool& operator=(const BlockingPool&) = delete;

    // At the limit, or if the system refuses another thread, the work waits for a running thread.
    // One thread never exits.
    void run(Work work);
    // Returns false instead of letting the work wait.
    [[nodiscard]] bool try_run(Work work);
    [[nodiscard]] std::size_t threads() const;

private:
    bool submit(Work work, bool may_wait);

    struct State;
    std::shared_ptr<State> state_;
};

// Starts a thread that does not receive the signals which the agent's main thread waits for.
[[nodiscard]] std::thread background_thread(std::function<void()> body);

}  // namespace drover::io
