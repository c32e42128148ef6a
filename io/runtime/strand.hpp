// Runs the callbacks of one component, one at a time and in order, without a thread of its own. The
// process has one Asio loop, which only waits for timers and descriptors. The callbacks run in the
// BlockingPool, so a callback that blocks delays only its own strand. While the pool can get no
// thread, the loop runs the callbacks itself, because work in the pool may be waiting for them.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>

#include "engine/base/time.hpp"

namespace drover::io {

class BlockingPool;

// All methods are thread-safe, and none runs a callback before it returns.
class Strand {
public:
    using Clock = std::chrono::steady_clock;
    using Task = std::function<void()>;
    using Timer = std::uint64_t;  // 0 is no timer
    struct Events {
        bool can_read{}, can_write{};
    };
    static constexpr Events readable{true, false}, writable{false, true};
    // An error or a hang-up counts as every event that is watched.
    using OnReady = std::function<void(Events ready)>;

    // If `rest` is set, the strand sleeps that long after each batch, so that batches grow. A timer
    // without a delay prevents that sleep.
    explicit Strand(Duration rest = {});
    ~Strand();
    Strand(const Strand&) = delete;
    Strand& operator=(const Strand&) = delete;

    void post(Task task) const;
    // Returns a function that works like post() and may outlive the strand.
    [[nodiscard]] std::function<void(Task)> poster() const;
    Timer after(Duration delay, Task task);
    // On the strand, cancel() and forget() take effect at once. From another thread, they do not
    // wait for a callback that has begun.
    void cancel(Timer timer);
    // Calls `on_ready` for as long as the descriptor is ready, and makes it non-blocking. This
    // replaces an earlier watch of the descriptor. Returns false if it cannot be watched. On
    // Windows, the descriptor must be a socket.
    bool watch(int descriptor, Events events, OnReady on_ready);
    // Call this before the descriptor is closed.
    void forget(int descriptor);
    // Drops all tasks, timers and watches, also those that are added later. Waits for a running
    // callback, unless that callback is the caller.
    void stop();

private:
    struct Loop;
    struct State;
    const std::shared_ptr<BlockingPool> pool_;
    const std::shared_ptr<Loop> loop_;
    const std::shared_ptr<State> state_;
};

}  // namespace drover::io
