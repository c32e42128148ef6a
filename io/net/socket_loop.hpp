// One thread that waits for many sockets and timers. It takes plain descriptors, because libcurl
// opens and closes its own.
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
    using OnReady = std::function<void(std::uint32_t events)>;  // those of epoll
    using Timer = std::pair<Clock::time_point, std::uint64_t>;

    // With `rest` the thread sleeps so long after its work, and then finds more to do at once.
    explicit SocketLoop(Duration rest = {});
    ~SocketLoop();
    SocketLoop(const SocketLoop&) = delete;
    SocketLoop& operator=(const SocketLoop&) = delete;

    // From any thread. Tasks run in order; after stop() they are dropped.
    void post(Task task);
    // From another thread. Nothing runs after it returns.
    void stop();

    // ---- on the loop's thread, or after stop()

    // A second call for the same descriptor replaces the first. False: the kernel refuses.
    bool watch(int descriptor, std::uint32_t events, OnReady on_ready);
    // Before the descriptor is closed.
    void forget(int descriptor);
    // Sockets that are ready are served before timers that are due.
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
        std::uint32_t serial;  // tells it from an earlier descriptor of the same number
        std::shared_ptr<OnReady> on_ready;
    };

    void run();
    [[nodiscard]] int wait_ms() const;
    [[nodiscard]] bool run_posted();
    void run_timers();

    const Duration rest_;
    const Descriptor poll_, bell_;
    std::unordered_map<int, Watched> watched_;
    std::map<Timer, Task> timers_;
    std::uint64_t serial_{};
    std::mutex mutex_;  // guards the two below
    std::vector<Task> posted_;
    bool is_stopped_{};
    std::thread thread_;
};

}  // namespace drover::agent
