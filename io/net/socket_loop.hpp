// A single-threaded epoll loop for sockets and timers. It takes raw file descriptors, because
// libcurl opens and closes its own sockets.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <thread>
#include <unordered_map>
#include <utility>
#include <vector>

#include "engine/base/time.hpp"

namespace drover::agent {

class SocketLoop {
public:
    using Clock = std::chrono::steady_clock;
    using Task = std::function<void()>;
    using OnReady = std::function<void(std::uint32_t events)>;  // `events` is an epoll event mask
    using Timer = std::pair<Clock::time_point, std::uint64_t>;

    // If `rest` is set, the thread sleeps that long before each wait, so that events are batched.
    explicit SocketLoop(Duration rest = {});
    ~SocketLoop();
    SocketLoop(const SocketLoop&) = delete;
    SocketLoop& operator=(const SocketLoop&) = delete;

    // Queues a task from any thread. Tasks run in order and are dropped after stop().
    void post(Task task);
    // Stops the loop; no callback runs after this returns. Must not be called on the loop's thread.
    void stop();

    // ---- Call the following on the loop's thread, or after stop().

    // Watches a descriptor, replacing any earlier watch of it. Returns false if epoll_ctl fails.
    bool watch(int descriptor, std::uint32_t events, OnReady on_ready);
    // Stops watching a descriptor. Call this before closing the descriptor.
    void forget(int descriptor);
    // Runs `task` after `delay`. Ready sockets are served before due timers.
    Timer after(Duration delay, Task task);
    void cancel(const Timer& timer) { timers_.erase(timer); }

private:
    // Closes its file descriptor when it is destroyed.
    class Descriptor {
    public:
        explicit Descriptor(int number) : number_{number} {}
        ~Descriptor();
        Descriptor(const Descriptor&) = delete;
        Descriptor& operator=(const Descriptor&) = delete;
        [[nodiscard]] int get() const { return number_; }

    private:
        int number_;
    };
    struct Watched {
        std::uint32_t serial;  // distinguishes the watch from an earlier one on a reused descriptor
        std::shared_ptr<OnReady> on_ready;
    };

    void run();
    [[nodiscard]] int wait_ms() const;
    [[nodiscard]] bool run_posted();
    void run_timers();

    const Duration rest_;
    const Descriptor poll_, wakeup_fd_;
    std::unordered_map<int, Watched> watched_;
    std::map<Timer, Task> timers_;
    std::uint64_t serial_{};
    std::mutex mutex_;  // guards posted_ and is_stopped_
    std::vector<Task> posted_;
    bool is_stopped_{};
    std::thread thread_;
};

}  // namespace drover::agent
