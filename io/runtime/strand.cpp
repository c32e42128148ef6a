#include "io/runtime/strand.hpp"

#include <algorithm>
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/generic/stream_protocol.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <condition_variable>
#include <deque>
#include <map>
#include <mutex>
#include <optional>
#include <utility>
#include <vector>

#include "io/os/socket.hpp"
#include "io/runtime/blocking_pool.hpp"
#include "io/runtime/shared_instance.hpp"

namespace drover::io {
namespace {

// Asio only waits on it, so on Linux any descriptor can stand for a socket.
using Descriptor = boost::asio::generic::stream_protocol::socket;

// Asio may complete a wait because of an earlier descriptor with the same number, and a callback
// may have consumed the event since.
Strand::Events ready_now(int descriptor, Strand::Events wanted) {
    const os::Readiness ready = os::readiness_of(descriptor);
    return {wanted.can_read && ready.can_read, wanted.can_write && ready.can_write};
}

}  // namespace

struct Strand::Loop : std::enable_shared_from_this<Loop> {
    Loop() = default;
    Loop(const Loop&) = delete;
    Loop& operator=(const Loop&) = delete;
    ~Loop() {
        context.stop();
        thread.join();
    }

    // A callback may destroy the loop's last user, and the loop cannot be destroyed on its own
    // thread. A loop that has run callbacks therefore stays until the process ends.
    void run(Task task) {
        boost::asio::post(context, [this, task = std::move(task), self = shared_from_this()] {
            pinned = self;
            task();
        });
    }

    std::shared_ptr<Loop> pinned;
    boost::asio::io_context context{1};
    boost::asio::executor_work_guard<boost::asio::io_context::executor_type> guard{
        context.get_executor()};
    // Asio opens its descriptors for the first timer, and throws if there are none left. This timer
    // makes that happen at the agent's start.
    boost::asio::steady_timer first_timer{context};
    std::thread thread{background_thread([this] { context.run(); })};
};

// The state may outlive its strand, but it uses the pool and the loop only until it is stopped. A
// callback is never destroyed while the mutex is held, because its destructor may use the strand.
struct Strand::State : std::enable_shared_from_this<State> {
    struct Timed {
        boost::asio::steady_timer timer;
        Task task;
    };
    struct Watched {
        Watched(boost::asio::io_context& context, std::uint64_t number, Events wanted, OnReady then)
            : descriptor{context},
              serial{number},
              events{wanted},
              on_ready{std::make_shared<OnReady>(std::move(then))} {}
        Watched(const Watched&) = delete;
        Watched& operator=(const Watched&) = delete;
        ~Watched() {
            boost::system::error_code ignored;
            (void)descriptor.release(ignored);
        }

        Descriptor descriptor;
        std::uint64_t serial;  // tells this watch from an earlier one of the same descriptor
        Events events;
        std::shared_ptr<OnReady> on_ready;
    };

    State(BlockingPool& threads, Loop& waiter, Duration pause)
        : pool{threads}, loop{waiter}, rest{pause} {}

    void post(Task task);
    void drain();
    void fire(Timer timer);
    void wait(Watched& watched, Descriptor::wait_type type);  // requires the mutex
    void serve(int descriptor, std::uint64_t serial, Descriptor::wait_type type);
    [[nodiscard]] Watched* find(int descriptor, std::uint64_t serial);    // requires the mutex
    [[nodiscard]] std::shared_ptr<OnReady> remove_watch(int descriptor);  // requires the mutex

    BlockingPool& pool;
    Loop& loop;
    const Duration rest;
    std::mutex mutex;  // guards the members below
    std::condition_variable returned;
    std::deque<Task> tasks;
    std::map<Timer, Timed> timers;
    std::map<int, Watched> watches;
    std::uint64_t serials{};
    bool is_draining{}, is_stopped{};
    bool skips_rest{};                          // a timer without a delay has been set
    std::optional<std::thread::id> running_on;  // the thread of the running callback
};

void Strand::State::post(Task task) {
    const std::lock_guard lock{mutex};
    if (is_stopped) return;
    tasks.push_back(std::move(task));
    if (std::exchange(is_draining, true)) return;
    const auto work = [self = shared_from_this()] { self->drain(); };
    if (!pool.try_run(work)) loop.run(work);
}

void Strand::State::drain() {
    std::unique_lock lock{mutex};
    while (!tasks.empty()) {
        for (std::size_t batch = tasks.size(); batch > 0 && !tasks.empty(); --batch) {
            Task task = std::move(tasks.front());
            tasks.pop_front();
            running_on = std::this_thread::get_id();
            lock.unlock();
            task();
            task = nullptr;
            lock.lock();
            running_on.reset();
            if (is_stopped) returned.notify_all();
        }
        if (std::exchange(skips_rest, false) || rest == Duration{}) continue;
        lock.unlock();
        std::this_thread::sleep_for(rest);
        lock.lock();
    }
    is_draining = false;
}

void Strand::State::fire(Timer timer) {
    Task task;
    {
        const std::lock_guard lock{mutex};
        if (auto due = timers.extract(timer)) task = std::move(due.mapped().task);
    }
    if (task) task();
}

Strand::State::Watched* Strand::State::find(int descriptor, std::uint64_t serial) {
    const auto found = watches.find(descriptor);
    return found != watches.end() && found->second.serial == serial ? &found->second : nullptr;
}

std::shared_ptr<Strand::OnReady> Strand::State::remove_watch(int descriptor) {
    const auto removed = watches.extract(descriptor);
    return removed ? removed.mapped().on_ready : nullptr;
}

void Strand::State::wait(Watched& watched, Descriptor::wait_type type) {
    const auto then = [self = shared_from_this(),
                       descriptor = static_cast<int>(watched.descriptor.native_handle()),
                       serial = watched.serial, type](const boost::system::error_code& error) {
        if (!error) self->post([=, state = self.get()] { state->serve(descriptor, serial, type); });
    };
    watched.descriptor.async_wait(type, then);
}

void Strand::State::serve(int descriptor, std::uint64_t serial, Descriptor::wait_type type) {
    std::unique_lock lock{mutex};
    const Watched* const watched = find(descriptor, serial);
    if (watched == nullptr) return;
    const Events ready = ready_now(descriptor, watched->events);
    if (ready.can_read || ready.can_write) {
        std::shared_ptr<OnReady> on_ready = watched->on_ready;  // the callback may call forget()
        lock.unlock();
        (*on_ready)(ready);
        on_ready.reset();
        lock.lock();
    }
    if (Watched* const same = find(descriptor, serial)) wait(*same, type);
}

Strand::Strand(Duration rest)
    : pool_{shared_instance<BlockingPool>()},
      loop_{shared_instance<Loop>()},
      state_{std::make_shared<State>(*pool_, *loop_, rest)} {}

Strand::~Strand() { stop(); }

void Strand::post(Task task) const { state_->post(std::move(task)); }

std::function<void(Strand::Task)> Strand::poster() const {
    return [state = state_](Task task) { state->post(std::move(task)); };
}

Strand::Timer Strand::after(Duration delay, Task task) {
    constexpr Duration longest = std::chrono::hours{24 * 365 * 100};  // the clock cannot overflow
    const std::lock_guard lock{state_->mutex};
    if (state_->is_stopped) return 0;
    const Timer id = ++state_->serials;
    if (delay <= Duration{}) state_->skips_rest = true;
    boost::asio::steady_timer timer{loop_->context, std::clamp(delay, Duration{}, longest)};
    State::Timed& timed =
        state_->timers.emplace(id, State::Timed{std::move(timer), std::move(task)}).first->second;
    timed.timer.async_wait([state = state_, id](const boost::system::error_code& error) {
        if (!error) state->post([self = state.get(), id] { self->fire(id); });
    });
    return id;
}

void Strand::cancel(Timer timer) {
    Task dropped;
    const std::lock_guard lock{state_->mutex};
    if (auto open = state_->timers.extract(timer)) dropped = std::move(open.mapped().task);
}

bool Strand::watch(int descriptor, Events events, OnReady on_ready) {
    std::shared_ptr<OnReady> replaced;
    std::shared_ptr<OnReady> refused;
    const std::lock_guard lock{state_->mutex};
    if (state_->is_stopped) return false;
    replaced = state_->remove_watch(descriptor);
    State::Watched& watched =
        state_->watches
            .try_emplace(descriptor, loop_->context, ++state_->serials, events, std::move(on_ready))
            .first->second;
    boost::system::error_code error;
    const auto socket = static_cast<Descriptor::native_handle_type>(descriptor);
    if (watched.descriptor.assign({AF_UNSPEC, 0}, socket, error)) {
        refused = state_->remove_watch(descriptor);
        return false;
    }
    if (events.can_read) state_->wait(watched, Descriptor::wait_read);
    if (events.can_write) state_->wait(watched, Descriptor::wait_write);
    if (events.can_write && os::fails_connect_as_exception)
        state_->wait(watched, Descriptor::wait_error);
    return true;
}

void Strand::forget(int descriptor) {
    std::shared_ptr<OnReady> dropped;
    const std::lock_guard lock{state_->mutex};
    dropped = state_->remove_watch(descriptor);
}

void Strand::stop() {
    std::deque<Task> tasks;
    std::map<Timer, State::Timed> timers;
    std::vector<std::shared_ptr<OnReady>> callbacks;
    std::unique_lock lock{state_->mutex};
    state_->is_stopped = true;
    tasks.swap(state_->tasks);
    timers.swap(state_->timers);
    // The watches end before the mutex is released, because a running callback may close a
    // descriptor after its forget().
    while (!state_->watches.empty())
        callbacks.push_back(state_->remove_watch(state_->watches.begin()->first));
    if (state_->running_on == std::this_thread::get_id()) return;
    state_->returned.wait(lock, [this] { return !state_->running_on; });
}

}  // namespace drover::io
