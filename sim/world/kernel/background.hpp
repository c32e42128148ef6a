// Threads that compute ahead what the world will ask for later. What comes out of a run does not
// depend on them: whoever needs a result waits for it, or computes it.
#pragma once

#include <atomic>
#include <condition_variable>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <thread>
#include <type_traits>
#include <utility>
#include <vector>

namespace drover::sim {

class Background {
public:
    // `threads` beside those that ask; none: everything is computed when it is needed.
    explicit Background(unsigned threads);
    ~Background();
    Background(const Background&) = delete;
    Background& operator=(const Background&) = delete;

    class Work {
    public:
        Work(Background& home, std::function<void()> what) : home_{home}, what_{std::move(what)} {}
        // Returns once it is done.
        void finish();

    private:
        friend class Background;
        bool begin_here();

        Background& home_;
        std::function<void()> what_;
        std::atomic<bool> begun_{false};
        std::atomic<bool> done_{false};
    };
    using WorkPtr = std::shared_ptr<Work>;

    [[nodiscard]] WorkPtr begin(std::function<void()> what);

    // What this computes, for whoever calls what is returned: at most once, and perhaps before.
    template <class Compute>
    [[nodiscard]] auto ahead(Compute compute) {
        using Value = std::invoke_result_t<Compute>;
        auto value = std::make_shared<Value>();
        auto work = begin([value, compute = std::move(compute)] { *value = compute(); });
        return std::function<Value()>{[value, work] {
            work->finish();
            return *value;
        }};
    }

private:
    void serve();
    WorkPtr next();

    std::mutex mutex_;
    std::condition_variable changed_;
    std::deque<WorkPtr> queue_;
    bool closing_ = false;
    std::vector<std::thread> threads_;
};

}  // namespace drover::sim
