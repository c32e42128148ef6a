// See socket_loop.hpp.
#include "io/net/socket_loop.hpp"

#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <climits>
#include <span>

namespace drover::agent {
namespace {

constexpr int serial_shift = 32;
constexpr std::uint64_t wakeup_tag = UINT64_MAX;
constexpr int events_per_turn = 256;

}  // namespace

SocketLoop::Descriptor::~Descriptor() {
    if (number_ >= 0) ::close(number_);
}

SocketLoop::SocketLoop(Duration rest)
    : rest_{rest},
      poll_{::epoll_create1(EPOLL_CLOEXEC)},
      wakeup_fd_{::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)} {
    // The eventfd is edge-triggered and every write is an edge, so it never needs to be read.
    epoll_event event{EPOLLIN | EPOLLET, {.u64 = wakeup_tag}};
    ::epoll_ctl(poll_.get(), EPOLL_CTL_ADD, wakeup_fd_.get(), &event);
    thread_ = std::thread{[this] { run(); }};
}

SocketLoop::~SocketLoop() { stop(); }

void SocketLoop::post(Task task) {
    {
        const std::lock_guard lock{mutex_};
        if (is_stopped_) return;
        posted_.push_back(std::move(task));
        if (posted_.size() > 1) return;
    }
    ::eventfd_write(wakeup_fd_.get(), 1);
}

void SocketLoop::stop() {
    std::vector<Task> dropped;
    {
        const std::lock_guard lock{mutex_};
        is_stopped_ = true;
        dropped.swap(posted_);
    }
    ::eventfd_write(wakeup_fd_.get(), 1);
    if (thread_.joinable()) thread_.join();
}

bool SocketLoop::watch(int descriptor, std::uint32_t events, OnReady on_ready) {
    const auto serial = static_cast<std::uint32_t>(++serial_);
    epoll_event event{
        events,
        {.u64 = std::uint64_t{serial} << serial_shift | static_cast<std::uint32_t>(descriptor)}};
    const int change = watched_.contains(descriptor) ? EPOLL_CTL_MOD : EPOLL_CTL_ADD;
    if (::epoll_ctl(poll_.get(), change, descriptor, &event) != 0) return false;
    watched_[descriptor] = {serial, std::make_shared<OnReady>(std::move(on_ready))};
    return true;
}

void SocketLoop::forget(int descriptor) {
    if (watched_.erase(descriptor) != 0)
        ::epoll_ctl(poll_.get(), EPOLL_CTL_DEL, descriptor, nullptr);
}

SocketLoop::Timer SocketLoop::after(Duration delay, Task task) {
    constexpr Duration longest = std::chrono::hours{24 * 365};  // a longer delay could overflow
    const Timer timer{Clock::now() + std::clamp(delay, Duration{}, longest), ++serial_};
    timers_.emplace(timer, std::move(task));
    return timer;
}

int SocketLoop::wait_ms() const {
    if (timers_.empty()) return -1;
    const auto left =
        std::chrono::ceil<std::chrono::milliseconds>(timers_.begin()->first.first - Clock::now());
    return static_cast<int>(std::clamp<std::int64_t>(left.count(), 0, INT_MAX));
}

bool SocketLoop::run_posted() {
    std::vector<Task> tasks;
    {
        const std::lock_guard lock{mutex_};
        if (is_stopped_) return false;
        tasks.swap(posted_);
    }
    for (const Task& task : tasks) task();
    return true;
}

// Runs the timers that are due. A timer that their callbacks set runs in the next iteration.
void SocketLoop::run_timers() {
    const Clock::time_point now = Clock::now();
    while (!timers_.empty() && timers_.begin()->first.first <= now) {
        timers_.extract(timers_.begin()).mapped()();
    }
}

void SocketLoop::run() {
    std::array<epoll_event, events_per_turn> events{};
    while (run_posted()) {
        run_timers();
        if (rest_ > Duration{} && wait_ms() != 0) std::this_thread::sleep_for(rest_);
        const int count = ::epoll_wait(poll_.get(), events.data(), events_per_turn, wait_ms());
        for (const epoll_event& event :
             std::span{events}.first(static_cast<std::size_t>(std::max(count, 0)))) {
            const std::uint64_t mark = event.data.u64;
            const auto found = watched_.find(static_cast<int>(mark & UINT32_MAX));
            if (found == watched_.end() || found->second.serial != mark >> serial_shift) continue;
            const auto on_ready = found->second.on_ready;  // copied: the callback may call forget()
            (*on_ready)(event.events);
        }
    }
}

}  // namespace drover::agent
