// See io/os/processes/process.hpp. A tick is a microsecond. A process's start is a date here, so
// no boot needs a name.
#include "io/os/processes/process.hpp"

#include <libproc.h>
#include <mach/mach_time.h>

#include <algorithm>
#include <csignal>

namespace drover::drivers {
namespace {

constexpr std::uint64_t ticks_per_second = 1'000'000;

std::optional<proc_taskallinfo> info_of(pid_t pid) {
    proc_taskallinfo info{};
    if (::proc_pidinfo(pid, PROC_PIDTASKALLINFO, 0, &info, sizeof info) != sizeof info)
        return std::nullopt;
    return info;
}

std::uint64_t ticks_of(std::uint64_t mach_time) {
    mach_timebase_info_data_t nanoseconds{};
    ::mach_timebase_info(&nanoseconds);
    return mach_time / 1000 * nanoseconds.numer / nanoseconds.denom;
}

}  // namespace

std::string boot_id() { return {}; }

std::optional<ProcessStat> process_stat(pid_t pid) {
    const auto info = info_of(pid);
    if (!info) return std::nullopt;
    return ProcessStat{
        .state = 'R',
        .parent = static_cast<pid_t>(info->pbsd.pbi_ppid),
        .start_ticks = info->pbsd.pbi_start_tvsec * ticks_per_second + info->pbsd.pbi_start_tvusec,
        .user_ticks = ticks_of(info->ptinfo.pti_total_user),
        .system_ticks = ticks_of(info->ptinfo.pti_total_system)};
}

std::optional<ProcessId> identify(pid_t pid) {
    const auto stat = process_stat(pid);
    return stat ? std::optional{ProcessId{pid, stat->start_ticks, {}}} : std::nullopt;
}

bool is_alive(const ProcessId& process) { return identify(process.pid) == process; }

void signal_process(const ProcessId& process, int signal) {
    if (is_alive(process)) ::kill(process.pid, signal);
}

double seconds_of_ticks(std::uint64_t ticks) {
    return static_cast<double>(ticks) / ticks_per_second;
}

double process_clock_seconds() { return static_cast<double>(wall_now().value()) / 1e9; }

std::uint64_t resident_bytes_of(pid_t pid) {
    return info_of(pid).value_or(proc_taskallinfo{}).ptinfo.pti_resident_size;
}

std::vector<pid_t> every_process() {
    const auto at_least_zero = [](int count) {
        return static_cast<std::size_t>(std::max(count, 0));
    };
    std::vector<pid_t> all(at_least_zero(::proc_listallpids(nullptr, 0)) *
                           2);  // more may start meanwhile
    all.resize(at_least_zero(
        ::proc_listallpids(all.data(), static_cast<int>(all.size() * sizeof(pid_t)))));
    return all;
}

}  // namespace drover::drivers
