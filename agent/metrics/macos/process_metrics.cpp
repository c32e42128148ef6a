#include "agent/metrics/process_metrics.hpp"

#include "io/os/processes/process.hpp"

namespace drover::agent::metrics {

std::string process_metrics_text() {
    std::string text;
    if (const auto stat = drivers::process_stat(::getpid())) {
        const auto seconds = [](auto ticks) {
            return std::to_string(drivers::seconds_of_ticks(ticks));
        };
        add_process_metric(text, "cpu_seconds_total",
                           seconds(stat->user_ticks + stat->system_ticks));
        add_process_metric(text, "start_time_seconds", seconds(stat->start_ticks));
    }
    add_process_metric(text, "resident_memory_bytes",
                       std::to_string(drivers::resident_bytes_of(::getpid())));
    return text;
}

}  // namespace drover::agent::metrics
