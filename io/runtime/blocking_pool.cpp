#include "io/runtime/blocking_pool.hpp"

#include <algorithm>
#include <condition_variable>
#include <deque>
#include <list>
#include <mutex>
#include <system_error>
#include <utility>
#include <vector>

#include "io/os/signals.hpp"

namespace drover::io {

std::thread background_thread(std::function<void()> body) {
    return std::thread{[body = std::move(body)] {
        os::block_caught_signals();
        body();
    }};
}

struct BlockingPool::State : std::enable_shared_from_this<State> {
    struct Worker {
        std::condition_variable woken;
        Work next;
        std::thread thread;
    };
    using Workers = std::list<std::shared_ptr<Worker>>;

    State(std::size_t most, Duration timeout) : threads_max{most}, idle_time{timeout} {}

    // The next three functions require the mutex.
    bool add_worker();  // returns false at the limit, or if the system refuses
    [[nodiscard]] Work wait_for_work(Workers::iterator self, std::unique_lock<std::mutex>& lock);
    void leave(Workers::iterator self, std::unique_lock<std::mutex>& lock);
    void serve(Workers::iterator self);

    const std::size_t threads_max;
    const Duration idle_time;
    std::mutex mutex;  // guards the members below
    Workers workers;
    // The thread that became idle last gets the next work, so that surplus threads reach their
    // idle time.
    std::vector<std::shared_ptr<Worker>> idle;
    std::deque<Work> backlog;
    std::thread exited;  // the next thread that exits joins this one
    bool is_stopping{};
};

bool BlockingPool::State::add_worker() {
    if (workers.size() >= threads_max) return false;
    const auto self = workers.insert(workers.end(), std::make_shared<Worker>());
    try {
        (*self)->thread =
            background_thread([state = shared_from_this(), self] { state->serve(self); });
    } catch (const std::system_error&) {
        workers.erase(self);
        if (workers.empty()) throw;
        return false;
    }
    return true;
}

// Returns no work if the thread is to exit.
BlockingPool::Work BlockingPool::State::wait_for_work(Workers::iterator self,
                                                      std::unique_lock<std::mutex>& lock) {
    if (!backlog.empty()) {
        Work work = std::move(backlog.front());
        backlog.pop_front();
        return work;
    }
    Worker& worker = **self;
    idle.push_back(*self);
    const auto is_called = [&] { return worker.next || is_stopping; };
    if (!worker.woken.wait_for(lock, idle_time, is_called) && workers.size() == 1)
        worker.woken.wait(lock, is_called);
    if (!worker.next) std::erase(idle, *self);
    return std::exchange(worker.next, nullptr);
}

void BlockingPool::State::leave(Workers::iterator self, std::unique_lock<std::mutex>& lock) {
    if (is_stopping) return;  // the destructor joins this thread
    std::thread previous = std::exchange(exited, std::move((*self)->thread));
    workers.erase(self);
    lock.unlock();
    if (previous.joinable()) previous.join();
}

void BlockingPool::State::serve(Workers::iterator self) {
    std::unique_lock lock{mutex};
    while (Work work = wait_for_work(self, lock)) {
        lock.unlock();
        work();
        work = nullptr;
        lock.lock();
    }
    leave(self, lock);
}

BlockingPool::BlockingPool(std::size_t threads_max, Duration idle_time)
    : state_{std::make_shared<State>(threads_max, idle_time)} {
    const std::lock_guard lock{state_->mutex};
    state_->add_worker();
}

BlockingPool::~BlockingPool() {
    std::vector<std::thread> all;
    {
        const std::lock_guard lock{state_->mutex};
        state_->is_stopping = true;
        all.push_back(std::move(state_->exited));
        for (const auto& worker : state_->workers) {
            all.push_back(std::move(worker->thread));
            worker->woken.notify_one();
        }
    }
    for (std::thread& thread : all) {
        // The pool's last user may be destroyed by work that runs in the pool.
        if (thread.get_id() == std::this_thread::get_id()) thread.detach();
        if (thread.joinable()) thread.join();
    }
}

void BlockingPool::run(Work work) { submit(std::move(work), true); }

bool BlockingPool::try_run(Work work) { return submit(std::move(work), false); }

bool BlockingPool::submit(Work work, bool may_wait) {
    std::unique_lock lock{state_->mutex};
    if (state_->idle.empty()) {
        if (!state_->add_worker() && !may_wait) return false;
        state_->backlog.push_back(std::move(work));
        return true;
    }
    const std::shared_ptr<State::Worker> worker = std::move(state_->idle.back());
    state_->idle.pop_back();
    worker->next = std::move(work);
    lock.unlock();
    worker->woken.notify_one();
    return true;
}

std::size_t BlockingPool::threads() const {
    const std::lock_guard lock{state_->mutex};
    return state_->workers.size();
}

}  // namespace drover::io
