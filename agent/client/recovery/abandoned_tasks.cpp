// See abandoned_tasks.hpp. Containers are not handled here, because their drivers remove dangling
// containers themselves.
#include "agent/client/recovery/abandoned_tasks.hpp"

#include "agent/log/log.hpp"
#include "drivers/shared/alloc_dir/alloc_dir.hpp"
#include "drivers/shared/executor/executor_client.hpp"
#include "engine/base/quoted.hpp"
#include "engine/client/records/records.hpp"
#include "io/os/files/posix.hpp"

namespace drover::agent {
namespace {

struct AbandonedAttempts {
    std::string allocation, task;
    // highest attempt to stop; the engine may start a later attempt at any time
    std::uint64_t last;
};

void end_abandoned_run(const AbandonedAttempts& attempts, const drivers::RunDirectory& run) {
    const std::string name =
        "task " + drover::quoted(attempts.task) + " of allocation " + attempts.allocation;
    log(LogLevel::warn, "client.task",
        name + " still runs although an earlier agent recorded its end; it is stopped now");
    if (const auto ended = drivers::shut_down_run(run); !ended)
        log(LogLevel::warn, "client.task", name + ": " + ended.error().message);
}

}  // namespace

void end_abandoned_tasks(const std::vector<std::pair<std::string, std::string>>& durable,
                         const std::string& alloc_dir, ElasticPool& threads) {
    using Stored = schema::ClientTaskRecord;
    std::vector<AbandonedAttempts> all;
    for (const auto& [key, value] : durable) {
        const auto id = client::records::allocation_of(key);
        if (!id) continue;
        const std::string prefix = client::records::task_key(*id, "");
        Stored record;
        if (!key.starts_with(prefix) || !record.ParseFromString(value)) continue;
        const bool may_run =
            record.stage() == Stored::STARTED || record.stage() == Stored::ANNOUNCED;
        const std::string task = key.substr(prefix.size());
        if (record.attempt() > (may_run ? 1U : 0U) && drivers::is_plain_name(task))
            all.push_back({id->text(), task, record.attempt() - (may_run ? 1 : 0)});
    }
    if (all.empty()) return;
    threads.deliver([all = std::move(all), alloc_dir, &threads] {
        for (const AbandonedAttempts& one : all) {
            const drivers::AllocDir directory{alloc_dir, one.allocation};
            for (const auto& [attempt, run] : drivers::runs_in(directory.task(one.task))) {
                if (attempt > one.last || !run.executor_lives()) continue;
                threads.deliver(ElasticPool::Lane::general, "abandoned tasks",
                                [one, found = run] { end_abandoned_run(one, found); });
            }
        }
    });
}

}  // namespace drover::agent
