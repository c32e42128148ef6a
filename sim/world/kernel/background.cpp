#include "sim/world/kernel/background.hpp"

#include <utility>

#include "sim/world/kernel/current_run.hpp"

namespace drover::sim {

Background::Background(unsigned threads) {
    for (unsigned i = 0; i < threads; ++i) {
        threads_.emplace_back([this, run = current_run] {
            current_run = run;
            serve();
        });
    }
}

Background::~Background() {
    {
        const std::lock_guard lock{mutex_};
        closing_ = true;
    }
    changed_.notify_all();
    for (auto& thread : threads_) thread.join();
}

Background::WorkPtr Background::begin(std::function<void()> what) {
    auto work = std::make_shared<Work>(*this, std::move(what));
    if (threads_.empty()) return work;
    {
        const std::lock_guard lock{mutex_};
        queue_.push_back(work);
    }
    changed_.notify_one();
    return work;
}

// What was begun first is needed first.
Background::WorkPtr Background::next() {
    const std::lock_guard lock{mutex_};
    if (queue_.empty()) return nullptr;
    WorkPtr first = std::move(queue_.front());
    queue_.pop_front();
    return first;
}

void Background::serve() {
    while (true) {
        {
            std::unique_lock lock{mutex_};
            changed_.wait(lock, [this] { return closing_ || !queue_.empty(); });
            if (closing_) return;
        }
        if (const WorkPtr first = next()) first->begin_here();
    }
}

// False where somebody else has begun it.
bool Background::Work::begin_here() {
    if (begun_.exchange(true)) return false;
    what_();
    what_ = nullptr;
    const std::lock_guard lock{home_.mutex_};
    done_ = true;
    home_.changed_.notify_all();
    return true;
}

void Background::Work::finish() {
    if (done_ || begin_here()) return;
    // Another thread is at it: there is other work to do until then.
    while (!done_) {
        if (const WorkPtr other = home_.next()) {
            other->begin_here();
        } else {
            // Without futexes, as on Windows, libstdc++ 12's atomic wait can miss its wake-up.
            std::unique_lock lock{home_.mutex_};
            home_.changed_.wait(lock, [this] { return done_.load(); });
        }
    }
}

}  // namespace drover::sim
