#include "io/os/signals.hpp"

#include <pthread.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <csignal>
#include <cstring>
#include <memory>

namespace drover::os {
namespace {

constexpr std::array signal_numbers{SIGINT, SIGTERM, SIGHUP, SIGUSR2};  // in the order of Signal
constexpr std::size_t crash_stack_bytes = std::size_t{64} << 10;

// These are globals because a signal handler cannot take arguments.
pthread_t catching_thread{};
std::array<struct sigaction, NSIG> earlier_actions{};
std::array<std::atomic<void (*)()>, 4> crash_handlers{};
std::atomic<std::size_t> crash_handler_count{0};

int number_of(Signal signal) { return signal_numbers.at(static_cast<std::size_t>(signal)); }

sigset_t caught_signals() {
    sigset_t signals;
    sigemptyset(&signals);
    for (const int one : signal_numbers) sigaddset(&signals, one);
    return signals;
}

void on_fatal_signal(int number, siginfo_t* info, void* /*context*/) {
    for (std::size_t i = crash_handlers.size(); i-- > 0;) {
        if (const auto handler = crash_handlers[i].load()) handler();
    }
    ::sigaction(number, &earlier_actions[static_cast<std::size_t>(number)], nullptr);
    // A hardware fault recurs when the handler returns. Any other signal must be raised again.
    if (info->si_code < 0 || info->si_code == SI_USER || number == SIGTRAP) ::raise(number);
}

class CrashStack {
public:
    CrashStack() {
        stack_t stack{};
        if (::sigaltstack(nullptr, &stack) != 0 || (stack.ss_flags & SS_DISABLE) == 0) return;
        memory_ = std::make_unique_for_overwrite<char[]>(crash_stack_bytes);
        stack.ss_sp = memory_.get();
        stack.ss_size = crash_stack_bytes;
        stack.ss_flags = 0;
        ::sigaltstack(&stack, nullptr);
    }
    ~CrashStack() {
        stack_t none{};
        none.ss_flags = SS_DISABLE;
        if (memory_) ::sigaltstack(&none, nullptr);
    }
    CrashStack(const CrashStack&) = delete;
    CrashStack& operator=(const CrashStack&) = delete;

private:
    std::unique_ptr<char[]> memory_;
};

}  // namespace

void catch_signals() {
    catching_thread = ::pthread_self();
    block_caught_signals();
}

Signal wait_for_signal() {
    const sigset_t signals = caught_signals();
    int received = SIGUSR2;
    ::sigwait(&signals, &received);
    return static_cast<Signal>(std::ranges::find(signal_numbers, received) -
                               signal_numbers.begin());
}

void post_signal(Signal signal) { ::pthread_kill(catching_thread, number_of(signal)); }

const char* name_of(Signal signal) { return ::strsignal(number_of(signal)); }

void block_caught_signals() {
    const sigset_t signals = caught_signals();
    ::pthread_sigmask(SIG_BLOCK, &signals, nullptr);
}

void block_all_signals() {
    sigset_t all;
    sigfillset(&all);
    ::pthread_sigmask(SIG_BLOCK, &all, nullptr);
}

void ignore_broken_pipes() { (void)std::signal(SIGPIPE, SIG_IGN); }

void on_crash(void (*handler)()) {
    const std::size_t place = crash_handler_count++;
    crash_handlers.at(place) = handler;
    if (place > 0) return;
    struct sigaction action{};
    action.sa_sigaction = on_fatal_signal;
    action.sa_flags = SA_SIGINFO | SA_ONSTACK;
    for (const int number : {SIGSEGV, SIGBUS, SIGABRT, SIGILL, SIGFPE, SIGTRAP})
        ::sigaction(number, &action, &earlier_actions[static_cast<std::size_t>(number)]);
}

void reserve_crash_stack() { thread_local const CrashStack stack; }

}  // namespace drover::os
