// See io/os/processes/process.hpp. A process's start is a date here, so no boot needs a name.
#include "io/os/processes/windows/process_handle.hpp"

#include <psapi.h>
#include <tlhelp32.h>
#include <winternl.h>

#include "io/os/processes/signals.hpp"

namespace drover::drivers {
namespace {

os::Handle open_running(pid_t pid, DWORD access = 0) {
    os::Handle process{::OpenProcess(access | SYNCHRONIZE | PROCESS_QUERY_LIMITED_INFORMATION,
                                     FALSE, static_cast<DWORD>(pid))};
    if (!process || ::WaitForSingleObject(process.get(), 0) != WAIT_TIMEOUT) return {};
    return process;
}

std::optional<ProcessStat> times_of(const os::Handle& process) {
    FILETIME created{}, exited{}, system{}, user{};
    if (!process || !::GetProcessTimes(process.get(), &created, &exited, &system, &user))
        return std::nullopt;
    return ProcessStat{.state = 'R',
                       .start_ticks = os::ticks_of(created),
                       .user_ticks = os::ticks_of(user),
                       .system_ticks = os::ticks_of(system)};
}

// A process keeps the ID of a parent that has ended, which another process may have by now.
pid_t parent_of(const os::Handle& process, std::uint64_t start_ticks) {
    PROCESS_BASIC_INFORMATION basics{};
    if (::NtQueryInformationProcess(process.get(), ProcessBasicInformation, &basics, sizeof basics,
                                    nullptr) < 0)
        return 0;
    const auto parent = static_cast<pid_t>(basics.InheritedFromUniqueProcessId);
    const auto times = times_of(open_running(parent));
    return times && times->start_ticks <= start_ticks ? parent : 0;
}

}  // namespace

os::Handle open_process(const ProcessId& process, DWORD access) {
    os::Handle opened = open_running(process.pid, access);
    const auto times = times_of(opened);
    return times && times->start_ticks == process.start_ticks ? std::move(opened) : os::Handle{};
}

std::string boot_id() { return {}; }

std::optional<ProcessStat> process_stat(pid_t pid) {
    const os::Handle process = open_running(pid);
    auto stat = times_of(process);
    if (stat) stat->parent = parent_of(process, stat->start_ticks);
    return stat;
}

std::optional<ProcessId> identify(pid_t pid) {
    const auto times = times_of(open_running(pid));
    return times ? std::optional{ProcessId{pid, times->start_ticks, {}}} : std::nullopt;
}

bool is_alive(const ProcessId& process) { return static_cast<bool>(open_process(process)); }

// Any other signal needs the process's console, which only its executor shares.
void signal_process(const ProcessId& process, int signal) {
    if (signal != kill_signal) return;
    if (const os::Handle opened = open_process(process, PROCESS_TERMINATE))
        ::TerminateProcess(opened.get(), 128 + kill_signal);
}

double seconds_of_ticks(std::uint64_t ticks) {
    return static_cast<double>(ticks) * os::nanoseconds_per_tick / 1e9;
}

double process_clock_seconds() {
    FILETIME now{};
    ::GetSystemTimeAsFileTime(&now);
    return seconds_of_ticks(os::ticks_of(now));
}

std::uint64_t resident_bytes_of(pid_t pid) {
    PROCESS_MEMORY_COUNTERS counters{};
    ::GetProcessMemoryInfo(open_running(pid).get(), &counters, sizeof counters);
    return counters.WorkingSetSize;
}

std::vector<pid_t> every_process() {
    std::vector<pid_t> all;
    const os::Handle snapshot{::CreateToolhelp32Snapshot(TH32CS_SNAPPROCESS, 0)};
    PROCESSENTRY32W entry{};
    entry.dwSize = sizeof entry;
    for (BOOL found = ::Process32FirstW(snapshot.get(), &entry); found;
         found = ::Process32NextW(snapshot.get(), &entry))
        all.push_back(entry.th32ProcessID);
    return all;
}

}  // namespace drover::drivers
