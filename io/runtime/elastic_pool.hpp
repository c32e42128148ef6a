// Threads for what a node agent asks of its machine: starting and ending processes, building and
// removing directories. Any of it may hang, on a process that does not answer or on a disk that is
// gone, and must not hold up the rest: where work waits and none is taken for a moment, another
// thread joins the regular ones, and leaves when there is nothing more to do.
//
// Each lane has a limit of its own, so work that hangs in one lane takes no thread from another.
// Within a lane the same holds for each owner, such as a job or a driver.
#pragma once

#include <array>
#include <condition_variable>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <stop_token>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "engine/base/time.hpp"

namespace drover::agent {

class DriverThreads {
public:
    using Work = std::function<void()>;
    enum class Lane : std::uint8_t {
        urgent,  // stops and signals; it goes before the others
        general,
        starts,
    };
    // How much work of a lane may run at once.
    struct Limit {
        std::size_t in_all, of_one_owner;
    };
    using Limits = std::array<Limit, 3>;  // by lane
    static constexpr Limits usual_limits{{{32, 16}, {32, 16}, {128, 16}}};

    explicit DriverThreads(std::size_t regular = 4, Duration moment = std::chrono::milliseconds{50},
                           Limits limits = usual_limits);
    ~DriverThreads();
    DriverThreads(const DriverThreads&) = delete;
    DriverThreads& operator=(const DriverThreads&) = delete;

    // The work of one owner begins in order. Work that is `given_up` while it waits moves to the
    // urgent lane, so it must look at that token first.
    void deliver(Lane lane, std::string owner, Work work, std::stop_token given_up = {});
    void deliver(Work work) { deliver(Lane::general, {}, std::move(work)); }
    // Finishes what has begun and drops the rest; no work runs after it returns.
    void stop();
    [[nodiscard]] std::size_t threads() const;

private:
    struct Waiting {
        std::uint64_t number;
        Work work;
        std::stop_token given_up;
    };
    struct Queue {
        std::deque<Waiting> waiting;
        std::size_t running = 0;
    };
    using Queues = std::map<std::pair<Lane, std::string>, Queue>;

    // These four need the mutex.
    void add_thread();
    [[nodiscard]] Queues::iterator next_queue();  // the end where nothing may begin now
    [[nodiscard]] std::size_t& running_in(Lane lane);
    void hurry_given_up();
    void run();
    void oversee();
    void join(std::vector<std::thread> threads) const;

    const std::size_t regular_;
    const Duration moment_;
    const Limits limits_;
    mutable std::mutex mutex_;
    std::condition_variable work_came_;
    std::condition_variable queue_filled_;  // for the overseer
    Queues queues_;                         // each has work that waits or runs
    std::array<std::size_t, 3> running_{};  // by lane
    std::uint64_t delivered_ = 0, taken_ = 0;
    bool stopping_ = false;
    std::map<std::thread::id, std::thread> threads_;
    std::vector<std::thread> left_;  // to be joined
    std::thread overseer_;
};

}  // namespace drover::agent
