#include "agent/client/usage_history.hpp"

#include "agent/client/client_host.hpp"
#include "drivers/shared/fingerprint/fingerprint.hpp"
#include "engine/schema/view.pb.h"
#include "io/runtime/clock.hpp"

namespace drover::agent {
namespace {

constexpr Duration history_length = std::chrono::minutes{15};
constexpr Duration sample_interval_min = std::chrono::seconds{2};

}  // namespace

void UsageHistory::Series::add(const drivers::UsageCounters& latest) {
    const Instant now = io::now();
    if (counted_at && now - *counted_at < sample_interval_min) return;
    if (counted_at) {
        // The counter falls when a process of a task without a cgroup exits.
        const std::chrono::duration<double> spent = std::max(latest.cpu - counters.cpu, Duration{});
        const double mhz =
            spent / (now - *counted_at) * static_cast<double>(drivers::mhz_of_a_core());
        samples.push_back(
            {now, static_cast<std::int64_t>(mhz), static_cast<std::int64_t>(latest.memory_bytes)});
    }
    counted_at = now;
    counters = latest;
}

void UsageHistory::sample_task(ClientHost& client, const client::TaskKey& key) {
    Series& series = series_[{key.allocation, key.task}];
    if (std::exchange(series.attempt, key.attempt) != key.attempt || series.pid == 0) {
        series.pid = 0;
        series.counted_at.reset();
        for (const auto& [pid, task] : client.running_tasks().main_processes(key.allocation)) {
            if (task == key.task) series.pid = pid;
        }
    }
    if (const auto counters = series.pid == 0 ? std::nullopt : drivers::task_counters(series.pid))
        series.add(*counters);
}

void UsageHistory::sample_all(ClientHost& client) {
    series_[{}].add(drivers::host_counters());
    for (const client::TaskKey& key : client.running_tasks().keys()) sample_task(client, key);
    const Instant oldest = io::now() - history_length;
    for (auto& [key, series] : series_)
        std::erase_if(series.samples, [&](const Sample& one) { return one.at < oldest; });
    std::erase_if(series_, [&](const auto& one) {
        return one.second.samples.empty() && one.second.counted_at < oldest;
    });
}

schema::UsageHistory UsageHistory::read(ClientHost& client, const Uuid& allocation,
                                        const std::string& task) {
    if (allocation == Uuid{}) series_[{}].add(drivers::host_counters());
    for (const client::TaskKey& key : client.running_tasks().keys()) {
        if (key.allocation == allocation) sample_task(client, key);
    }
    const Instant now = io::now();
    const WallTime wall = io::wall_now();
    schema::UsageHistory history;
    for (auto at = series_.lower_bound({allocation, ""});
         at != series_.end() && at->first.first == allocation; ++at) {
        if (!task.empty() && at->first.second != task) continue;
        schema::UsageSeries& out = *history.add_series();
        out.set_task(at->first.second);
        for (const Sample& sample : at->second.samples) {
            out.add_time((wall + (sample.at - now)).value());
            out.add_cpu(sample.mhz);
            out.add_memory(sample.bytes);
        }
    }
    return history;
}

}  // namespace drover::agent
