#include "agent/metrics/process_metrics.hpp"

#include "io/os/processes/process.hpp"
#include "io/os/windows/win32.hpp"

namespace drover::agent::metrics {

std::string process_metrics_text() {
    std::string text;
    const pid_t own = ::GetCurrentProcessId();
    if (const auto stat = drivers::process_stat(own)) {
        const auto seconds = [](auto ticks) {
            return std::to_string(drivers::seconds_of_ticks(ticks));
        };
        add_process_metric(text, "cpu_seconds_total",
                           seconds(stat->user_ticks + stat->system_ticks));
        add_process_metric(text, "start_time_seconds",
                           seconds(stat->start_ticks - os::ticks_before_1970));
    }
    add_process_metric(text, "resident_memory_bytes",
                       std::to_string(drivers::resident_bytes_of(own)));
    if (DWORD handles = 0; ::GetProcessHandleCount(::GetCurrentProcess(), &handles))
        add_process_metric(text, "open_fds", std::to_string(handles));
    return text;
}

}  // namespace drover::agent::metrics
