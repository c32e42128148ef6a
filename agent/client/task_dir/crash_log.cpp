// See crash_log.hpp. The file "crashes" is a sequence of raw allocation ids. The file "busy" holds
// the OomCount from the agent's start, followed by one slot with an allocation id for each
// memory-intensive operation in progress.
#include "agent/client/task_dir/crash_log.hpp"

#include <algorithm>
#include <atomic>
#include <bit>
#include <cerrno>
#include <cstring>
#include <mutex>
#include <set>
#include <sstream>

#include "agent/log/log.hpp"
#include "io/disk/durable_file.hpp"
#include "io/os/file.hpp"
#include "io/os/signals.hpp"

namespace drover::agent {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t id_bytes = 16;
constexpr std::size_t crashes_kept = 1024;
constexpr std::size_t busy_header_bytes = 64;
constexpr std::size_t busy_slots = 64;
constexpr std::size_t crash_log_bytes_max = std::size_t{1} << 20;

// These are globals because a signal handler cannot take arguments.
std::atomic<int> crashes_file{-1};
std::atomic<int> busy_file{-1};
std::atomic<pid_t> agent_process{0};
std::atomic<std::uint64_t> slots_in_use{0};
thread_local const Uuid* current_allocation = nullptr;

void record_crash() {
    const Uuid* const allocation = current_allocation;
    // The pid is checked because a forked child shares these files until it calls exec.
    if (allocation != nullptr && ::getpid() == agent_process &&
        os::write_some(crashes_file, allocation->bytes.data(), id_bytes) > 0) {
        // Clearing the "busy" file keeps the next start from counting this crash twice.
        os::resize_file(busy_file, 0);
    }
}

// Tests open the log more than once in a process.
void open_as(std::atomic<int>& kept, const fs::path& file, int flags) {
    const int opened = os::open_file(file.string(), O_WRONLY | O_CREAT | flags);
    if (opened < 0) {
        log(LogLevel::warn, "client",
            file.string() +
                " cannot be written, so crashes are not recorded: " + std::strerror(errno));
    } else if (const int earlier = kept.exchange(opened); earlier >= 0) {
        ::close(earlier);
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
    (void)os::write_at(busy_file, bytes.data(), bytes.size(), static_cast<std::int64_t>(offset));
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

std::vector<Uuid> open_crash_log(const fs::path& folder, const OomCount& now) {
    const fs::path file = folder / "crashes";
    const std::string stored = io::read_file(file, 0, crash_log_bytes_max).value_or("");
    std::vector<Uuid> crashes = ids_in(stored);
    const std::string busy = io::read_file(folder / "busy", 0, crash_log_bytes_max).value_or("");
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
    std::call_once(installed, os::on_crash, record_crash);
    return crashes;
}

void attribute_crashes_to(const Uuid* allocation) {
    os::reserve_crash_stack();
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
