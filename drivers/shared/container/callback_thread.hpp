// Delivers task exit callbacks on a dedicated thread. A callback may call back into the driver,
// which would deadlock on the runtime's HTTP loop.
#pragma once

#include <condition_variable>
#include <deque>
#include <functional>
#include <mutex>
#include <thread>

namespace drover::drivers {

class CallbackThread {
public:
    using Report = std::function<void()>;

    CallbackThread() : thread_{[this] { run(); }} {}
    ~CallbackThread() { stop(); }
    CallbackThread(const CallbackThread&) = delete;
    CallbackThread& operator=(const CallbackThread&) = delete;

    void deliver(Report report) {
        {
            const std::lock_guard lock{mutex_};
            queue_.push_back(std::move(report));
        }
        came_.notify_one();
    }

    // Stops the thread and drops undelivered callbacks.
    void stop() {
        {
            const std::lock_guard lock{mutex_};
            stopping_ = true;
        }
        came_.notify_one();
        if (thread_.joinable()) thread_.join();
    }

private:
    void run() {
        std::unique_lock lock{mutex_};
        while (true) {
            came_.wait(lock, [this] { return stopping_ || !queue_.empty(); });
            if (stopping_) return;
            Report report = std::move(queue_.front());
            queue_.pop_front();
            lock.unlock();
            report();
            report = nullptr;
            lock.lock();
        }
    }

    std::mutex mutex_;
    std::condition_variable came_;
    std::deque<Report> queue_;
    bool stopping_ = false;
    std::thread thread_;
};

}  // namespace drover::drivers
