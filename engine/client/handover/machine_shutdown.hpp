// Decides in which order the tasks of a node stop when its machine shuts down. The agent has
// stopped by then, and its records stay as they are, so its next start finds the tasks interrupted.
//
// System jobs outlast the other jobs, as in a drain, and CSI plugins outlast all. Within an
// allocation, the order is that of any stop.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "engine/client/boundary.hpp"
#include "engine/client/records/records.hpp"
#include "engine/client/task/lifecycle.hpp"

namespace drover::client {

class MachineShutdown {
public:
    // How long after its kill_timeout a task is given up, so that the later ones still stop.
    static constexpr Duration exit_timeout = std::chrono::seconds{15};

    MachineShutdown(const records::Stored& stored, Duration kill_timeout_max);

    // Returns the stops that begin now.
    [[nodiscard]] std::vector<StopTask> advance(Instant now);
    // The task has exited, or no longer exists.
    void ended(const TaskKey& key) { tasks_.erase(key); }
    // When advance() must be called at the latest. After that call, none means that all is over.
    [[nodiscard]] std::optional<Instant> deadline() const;

    [[nodiscard]] std::vector<StopTask> tasks_left() const;
    // These tasks may still run.
    [[nodiscard]] const std::vector<TaskKey>& given_up() const { return given_up_; }

private:
    enum class Phase : std::uint8_t { jobs, system_jobs, csi_plugins };
    struct Task {
        StopTask stop;
        Phase phase{};
        KillStage stage{};
        std::optional<Instant> give_up_at{};  // set once its stop has begun
    };

    std::map<TaskKey, Task> tasks_;
    std::vector<TaskKey> given_up_;
};

}  // namespace drover::client
