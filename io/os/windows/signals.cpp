#include "io/os/signals.hpp"

#include <array>
#include <atomic>
#include <condition_variable>
#include <csignal>
#include <deque>
#include <mutex>

#include "io/os/windows/win32.hpp"

namespace drover::os {
namespace {

struct SignalQueue {
    std::mutex mutex;
    std::condition_variable posted;
    std::deque<Signal> signals;
};

// The console's thread may post while the process exits, so the queue is never destroyed.
SignalQueue& signal_queue() {
    static SignalQueue& queue = *new SignalQueue;
    return queue;
}

std::array<std::atomic<void (*)()>, 4> crash_handlers{};
std::atomic<std::size_t> crash_handler_count{0};

BOOL WINAPI on_console_event(DWORD event) {
    if (event == CTRL_LOGOFF_EVENT) return TRUE;  // a service outlives the users' sessions
    const bool is_key = event == CTRL_C_EVENT || event == CTRL_BREAK_EVENT;
    post_signal(is_key ? Signal::interrupt : Signal::terminate);
    // After any other event, Windows ends the process as soon as this handler returns.
    if (!is_key) ::Sleep(INFINITE);
    return TRUE;
}

void run_crash_handlers() {
    for (std::size_t i = crash_handlers.size(); i-- > 0;) {
        if (const auto handler = crash_handlers[i].exchange(nullptr)) handler();
    }
}

}  // namespace

void catch_signals() { ::SetConsoleCtrlHandler(on_console_event, TRUE); }

Signal wait_for_signal() {
    SignalQueue& queue = signal_queue();
    std::unique_lock lock{queue.mutex};
    queue.posted.wait(lock, [&] { return !queue.signals.empty(); });
    const Signal signal = queue.signals.front();
    queue.signals.pop_front();
    return signal;
}

void post_signal(Signal signal) {
    SignalQueue& queue = signal_queue();
    const std::lock_guard lock{queue.mutex};
    queue.signals.push_back(signal);
    queue.posted.notify_one();
}

const char* name_of(Signal signal) {
    constexpr std::array names{"Interrupt", "Terminated", "Reload", "Wake"};
    return names.at(static_cast<std::size_t>(signal));
}

// Windows interrupts no thread for a signal.
void block_caught_signals() {}

void block_all_signals() {}

void ignore_broken_pipes() {}

void on_crash(void (*handler)()) {
    crash_handlers.at(crash_handler_count++) = handler;
    std::signal(SIGABRT, [](int) { run_crash_handlers(); });
    ::SetUnhandledExceptionFilter([](EXCEPTION_POINTERS*) -> LONG {
        run_crash_handlers();
        return EXCEPTION_CONTINUE_SEARCH;
    });
}

void reserve_crash_stack() {
    thread_local bool is_reserved = false;
    ULONG bytes = 64 << 10;
    if (!std::exchange(is_reserved, true)) ::SetThreadStackGuarantee(&bytes);
}

}  // namespace drover::os
