// See crash_log.hpp. The file "crashes" is a sequence of raw allocation ids. The file "busy" holds
// the OomCount from the agent's start, followed by one slot with an allocation id for each
// memory-intensive operation in progress.
#include "agent/client/task_dir/crash_log.hpp"

#include <fcntl.h>
#include <signal.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <bit>
#include <cerrno>
#include <cstring>
#include <fstream>
#include <memory>
#include <mutex>
#include <set>
#include <sstream>

#include "agent/log/log.hpp"
#include "io/disk/durable_file.hpp"

namespace drover::agent {
namespace {

namespace fs = std::filesystem;

constexpr std::array fatal_signals{SIGSEGV, SIGBUS, SIGABRT, SIGILL, SIGFPE, SIGTRAP};
constexpr std::size_t id_bytes = 16;
constexpr std::size_t crashes_kept = 1024;
constexpr std::size_t busy_header_bytes = 64;
constexpr std::size_t busy_slots = 64;
constexpr std::size_t file_bytes_max = std::size_t{1} << 20;
constexpr std::size_t signal_stack_bytes = std::size_t{64} << 10;

// These are globals because a signal handler cannot take arguments.
std::atomic<int> crashes_file{-1};
std::atomic<int> busy_file{-1};
std::atomic<pid_t> agent_process{0};
std::atomic<std::uint64_t> slots_in_use{0};
std::array<struct sigaction, NSIG> earlier_actions{};
thread_local const Uuid* current_allocation = nullptr;

void on_fatal_signal(int number, siginfo_t* info, void*) {
    const Uuid* const allocation = current_allocation;
    // The pid is checked because a forked child shares these files until it calls exec.
    if (allocation != nullptr && ::getpid() == agent_process &&
        ::write(crashes_file, allocation->bytes.data(), id_bytes) > 0) {
        // Clearing the "busy" file keeps the next start from counting this crash twice.
        [[maybe_unused]] const int ignored = ::ftruncate(busy_file, 0);
    }
    ::sigaction(number, &earlier_actions[static_cast<std::size_t>(number)], nullptr);
    // A hardware fault recurs when the handler returns. Any other signal must be raised again.
    if (info->si_code <= 0 || number == SIGTRAP) ::raise(number);
}

void install_handlers() {
    struct sigaction action{};
    action.sa_sigaction = on_fatal_signal;
    action.sa_flags = SA_SIGINFO | SA_ONSTACK;
    for (const int number : fatal_signals)
        ::sigaction(number, &action, &earlier_actions[static_cast<std::size_t>(number)]);
}

// The signal handler needs an alternate stack to run after a stack overflow.
class SignalStack {
public:
    SignalStack() {
        stack_t stack{};
        if (::sigaltstack(nullptr, &stack) != 0 || (stack.ss_flags & SS_DISABLE) == 0) return;
        memory_ = std::make_unique_for_overwrite<char[]>(signal_stack_bytes);
        stack.ss_sp = memory_.get();
        stack.ss_size = signal_stack_bytes;
        stack.ss_flags = 0;
        ::sigaltstack(&stack, nullptr);
    }
    ~SignalStack() {
        stack_t none{};
        none.ss_flags = SS_DISABLE;
        if (memory_) ::sigaltstack(&none, nullptr);
    }
    SignalStack(const SignalStack&) = delete;
    SignalStack& operator=(const SignalStack&) = delete;

private:
    std::unique_ptr<char[]> memory_;
};

// If the log is opened again in the same process, as tests do, the descriptor keeps its number.
void open_as(std::atomic<int>& kept, const fs::path& file, int flags) {
    const int opened = ::open(file.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC | flags, 0600);
    if (opened < 0) {
        log(LogLevel::warn, "client",
            file.string() +
                " cannot be written, so crashes are not recorded: " + std::strerror(errno));
    } else if (int none = -1; !kept.compare_exchange_strong(none, opened)) {
        ::dup3(opened, kept, O_CLOEXEC);
        ::close(opened);
    }
}

std::vector<Uuid> ids_in(std::string_view bytes) {
    std::vector<Uuid> ids;
    for (; bytes.size() >= id_bytes; bytes.remove_prefix(id_bytes)) {
        const Uuid id = *Uuid::from_raw(bytes.substr(0, id_bytes));
        if (id != Uuid{}) ids.push_back(id);
    }
    return ids;
}

// Returns the allocations that had work in progress when the agent died, provided that the OOM
// killer has run since that agent started.
std::set<Uuid> killed_for_memory(const std::string& busy, const OomCount& now) {
    if (busy.size() < busy_header_bytes) return {};
    OomCount then;
    std::istringstream{busy.substr(0, busy_header_bytes)} >> then.boot_id >> then.kills;
    if (then.boot_id != now.boot_id || then.kills >= now.kills) return {};
    const auto ids = ids_in(std::string_view{busy}.substr(busy_header_bytes));
    return {ids.begin(), ids.end()};
}

void write_busy(std::size_t offset, std::string_view bytes) {
    // If the disk is full, an OOM kill is not attributed to any allocation.
    [[maybe_unused]] const auto ignored =
        ::pwrite(busy_file, bytes.data(), bytes.size(), static_cast<off_t>(offset));
}

void write_slot(int slot, const Uuid& id) {
    write_busy(busy_header_bytes + static_cast<std::size_t>(slot) * id_bytes, id.raw());
}

// Returns -1 if all slots are in use.
int take_slot() {
    std::uint64_t used = slots_in_use;
    while (true) {
        const int slot = std::countr_one(used);
        if (slot == busy_slots) return -1;
        if (slots_in_use.compare_exchange_weak(used, used | std::uint64_t{1} << slot)) return slot;
    }
}

}  // namespace

OomCount read_oom_count() {
    OomCount count{"unknown", 0};
    std::ifstream{"/proc/sys/kernel/random/boot_id"} >> count.boot_id;
    std::ifstream counters{"/proc/vmstat"};
    std::uint64_t value = 0;
    for (std::string name; counters >> name >> value;) {
        if (name == "oom_kill") count.kills = value;
    }
    return count;
}

std::vector<Uuid> open_crash_log(const fs::path& folder, const OomCount& now) {
    const fs::path file = folder / "crashes";
    const std::string stored = io::read_file(file, 0, file_bytes_max).value_or("");
    std::vector<Uuid> crashes = ids_in(stored);
    const std::string busy = io::read_file(folder / "busy", 0, file_bytes_max).value_or("");
    for (const Uuid& id : killed_for_memory(busy, now)) crashes.push_back(id);
    if (crashes.size() > crashes_kept) crashes.erase(crashes.begin(), crashes.end() - crashes_kept);
    std::string bytes;
    for (const Uuid& id : crashes) bytes += id.raw();
    if (bytes != stored) {
        if (auto written = io::write_file_durably(file, bytes); !written)
            log(LogLevel::warn, "client", written.error().message);
    }
    open_as(crashes_file, file, O_APPEND);
    open_as(busy_file, folder / "busy", O_TRUNC);
    std::string header = now.boot_id + " " + std::to_string(now.kills);
    header.resize(busy_header_bytes, ' ');
    write_busy(0, header);
    agent_process = ::getpid();
    static std::once_flag installed;
    std::call_once(installed, install_handlers);
    return crashes;
}

void attribute_crashes_to(const Uuid* allocation) {
    thread_local const SignalStack stack;
    current_allocation = allocation;
}

CrashScope::CrashScope(const Uuid& allocation, Memory memory)
    : allocation_{allocation}, outer_{current_allocation} {
    attribute_crashes_to(&allocation_);
    if (memory == Memory::large) slot_ = take_slot();
    if (slot_ >= 0) write_slot(slot_, allocation_);
}

CrashScope::~CrashScope() {
    attribute_crashes_to(outer_);
    if (slot_ < 0) return;
    write_slot(slot_, Uuid{});
    slots_in_use &= ~(std::uint64_t{1} << slot_);
}

}  // namespace drover::agent
