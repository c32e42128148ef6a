// A share of the BlockingPool for a client's work, such as starting and stopping processes or
// creating and removing directories. Any item may hang, on an unresponsive process or a lost disk,
// and must not block the others. The work gets `regular` threads at once, and another one whenever
// it makes no progress for a moment.
//
// Each lane has its own concurrency limit, so hung work in one lane cannot starve another. Within a
// lane, each owner (such as a job or a driver) also has a limit.
#pragma once

#include <array>
#include <atomic>
#include <condition_variable>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <stop_token>
#include <string>
#include <utility>

#include "engine/base/time.hpp"
#include "io/runtime/strand.hpp"

namespace drover::agent {

class ElasticPool {
public:
    using Work = std::function<void()>;
    enum class Lane : std::uint8_t {
        urgent,  // stops and signals; runs before the other lanes
        general,
        starts,
    };
    // The maximum number of concurrent items in a lane: in total, and per owner.
    struct Limit {
        std::size_t total, per_owner;
    };
    using Limits = std::array<Limit, 3>;  // indexed by Lane
    static constexpr Limits default_limits{{{32, 16}, {32, 16}, {128, 16}}};

    explicit ElasticPool(std::size_t regular = 4, Duration moment = std::chrono::milliseconds{50},
                         Limits limits = default_limits);
    ~ElasticPool();
    ElasticPool(const ElasticPool&) = delete;
    ElasticPool& operator=(const ElasticPool&) = delete;

    // Queues work. Items of one owner start in order. An item whose stop token is triggered while
    // it is queued moves to the urgent lane and still runs, so it must check the token first.
    void deliver(Lane lane, std::string owner, Work work, std::stop_token given_up = {});
    void deliver(Work work) { deliver(Lane::general, {}, std::move(work)); }
    // Waits for running work, whose CancelScope is canceled after 2 s, and drops queued work. No
    // work runs after this returns.
    void stop();
    // Returns the number of threads that the work occupies now.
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

    // The next seven functions require mutex_ to be held.
    void add_thread();
    void add_regular_thread();
    void oversee_later();
    [[nodiscard]] Queues::iterator next_queue();  // returns end() if no work may start now
    [[nodiscard]] std::size_t& running_in(Lane lane);
    void promote_canceled();
    [[nodiscard]] bool are_all_busy() const {
        return running_[0] + running_[1] + running_[2] >= threads_;
    }
    void run();
    void oversee(std::uint64_t taken_before);

    const std::size_t regular_;
    const Duration stall_timeout_;
    const Limits limits_;
    const std::shared_ptr<io::BlockingPool> pool_;
    mutable std::mutex mutex_;
    std::condition_variable left_;
    Queues queues_;                         // only queues with waiting or running work
    std::array<std::size_t, 3> running_{};  // indexed by Lane
    std::uint64_t delivered_ = 0, taken_ = 0;
    bool stopping_ = false;
    std::atomic<bool> is_canceled_{};
    bool is_overseen_ = false;
    std::size_t threads_ = 0;
    io::Strand overseer_;
};

}  // namespace drover::agent
