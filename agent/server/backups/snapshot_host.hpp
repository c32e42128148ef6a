// Does the work of the engine's snapshot schedule, and keeps its status for other threads.
#pragma once

#include <mutex>
#include <stop_token>

#include "agent/server/backups/snapshot_store.hpp"
#include "agent/server/keyring/front_end.hpp"
#include "engine/control/backups/snapshot_schedule.hpp"
#include "io/runtime/worker_pool.hpp"

namespace drover::agent {

class SnapshotHost {
public:
    using Outcome = Result<std::vector<std::string>>;

    // Both must outlive this object.
    SnapshotHost(const Config& config, FrontEnd& front_end);

    [[nodiscard]] control::SnapshotRules rules() const;
    // `then` is called once, on another thread, unless stop() comes first.
    void run(control::SnapshotWork work, std::function<void(Outcome)> then);
    void stop();

    void publish(std::optional<control::SnapshotStatus> status);
    [[nodiscard]] std::optional<control::SnapshotStatus> status() const;
    // Returns the answer to snapshot_schedule_call.
    [[nodiscard]] std::string status_json() const;

private:
    [[nodiscard]] Outcome perform(const control::SnapshotWork& work);
    [[nodiscard]] Result<void> save(const std::string& name);

    const Config& config_;
    FrontEnd& front_end_;
    std::atomic<bool> stopping_{false};
    std::stop_source stopped_;
    std::unique_ptr<SnapshotStore> store_;
    mutable std::mutex mutex_;  // guards the status
    std::optional<control::SnapshotStatus> status_;
    io::WorkerPool worker_{{.threads = 1}};
};

}  // namespace drover::agent
