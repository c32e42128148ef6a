// See agent/debug/own_process.hpp. Windows does not tell where a thread waits, and this file does
// not look at mappings and connections.
#include "agent/debug/own_process.hpp"

#include "io/os/windows/win32.hpp"

#include <psapi.h>
#include <tlhelp32.h>

#include <algorithm>

namespace drover::agent {

OwnMemory own_memory() {
    PROCESS_MEMORY_COUNTERS counters{};
    ::GetProcessMemoryInfo(::GetCurrentProcess(), &counters, sizeof counters);
    return {counters.WorkingSetSize, std::min(counters.WorkingSetSize, counters.PagefileUsage),
            own_threads().size()};
}

std::map<int, OwnThread> own_threads() {
    std::map<int, OwnThread> threads;
    const os::Handle snapshot{::CreateToolhelp32Snapshot(TH32CS_SNAPTHREAD, 0)};
    THREADENTRY32 entry{};
    entry.dwSize = sizeof entry;
    for (BOOL found = ::Thread32First(snapshot.get(), &entry); found;
         found = ::Thread32Next(snapshot.get(), &entry)) {
        if (entry.th32OwnerProcessID != ::GetCurrentProcessId()) continue;
        const os::Handle thread{::OpenThread(THREAD_QUERY_INFORMATION, FALSE, entry.th32ThreadID)};
        FILETIME created{}, exited{}, system{}, user{};
        ::GetThreadTimes(thread.get(), &created, &exited, &system, &user);
        const auto ticks = static_cast<std::int64_t>(os::ticks_of(system) + os::ticks_of(user));
        threads[static_cast<int>(entry.th32ThreadID)] = {
            "drover " + std::to_string(entry.th32ThreadID),
            '?',
            {},
            ticks * os::nanoseconds_per_tick};
    }
    return threads;
}

std::map<std::string, std::int64_t> own_mappings() { return {}; }

std::size_t own_connections_at(const std::vector<std::string>& /*addresses*/) { return 0; }

}  // namespace drover::agent
