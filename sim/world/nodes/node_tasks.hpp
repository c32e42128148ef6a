// The process table of a simulated machine. A task is only an entry in it. Tasks outlive the
// agent's process, and die with the machine.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "engine/client/boundary.hpp"

namespace drover::sim {

class World;

struct RunningTask {
    client::TaskKey key;
    std::string job;
    std::uint64_t started_number{};  // unique among the processes of its machine
};

[[nodiscard]] std::string handle_text(const client::TaskKey& key);

class NodeTasks {
public:
    explicit NodeTasks(std::uint32_t node) : node_{node} {}

    struct Task {
        std::string job;
        bool running{true};
        client::ExitStatus status{};
        std::uint64_t number{};  // assigned by add()
        Instant ready_at{};
        std::optional<Instant> hangs_at{};
        std::shared_ptr<const schema::Task> definition{};  // only if it has a template or a token
        Duration stop_time{};  // beyond the time that the scenario draws
        bool is_stopping{};    // it has received its kill signal
    };

    // Both return the number of the process. Use add() for a task that ran before the simulation.
    std::uint64_t add(World& world, const client::TaskKey& key, Task task);
    std::uint64_t start(World& world, const client::TaskKey& key, const Task& task,
                        const schema::Allocation& allocation);
    // The task must exist.
    void note_kill_signal(const client::TaskKey& key) { tasks_.at(key).is_stopping = true; }
    // Does nothing unless the process with this number still runs.
    void end(World& world, const client::TaskKey& key, std::uint64_t number,
             client::ExitStatus status);
    // Returns false if no task runs.
    bool exit_all(World& world, int code);
    // Neither reports an exit.
    void erase(World& world, const client::TaskKey& key);
    void reboot(World& world);

    [[nodiscard]] const std::map<client::TaskKey, Task>& all() const { return tasks_; }
    [[nodiscard]] const Task* find(const client::TaskKey& key) const;
    [[nodiscard]] bool is_running(const client::TaskKey& key) const;
    [[nodiscard]] std::vector<RunningTask> running() const;
    [[nodiscard]] const Task* running_of(const Uuid& allocation) const;
    [[nodiscard]] bool runs_any_of(const Uuid& allocation) const {
        return running_of(allocation) != nullptr;
    }
    // Returns another attempt at the same task that still runs.
    [[nodiscard]] std::optional<client::TaskKey> other_attempt_at(const client::TaskKey& key) const;
    [[nodiscard]] std::size_t running_count() const { return running_; }

    // The rest is history, which survives a reboot.
    [[nodiscard]] std::uint64_t started_count() const { return next_task_ - 1; }
    // Whether a task of the allocation has ended by itself with exit code 0.
    [[nodiscard]] bool has_exited_with_zero(const Uuid& allocation) const {
        return exited_with_zero_.contains(allocation);
    }
    // Whether the allocation's first task started at least this long ago. Releases before 0.5.0
    // count from the allocation's creation, so it is always true once the node has run one.
    [[nodiscard]] bool has_run_for(const World& world, const Uuid& allocation, Duration time) const;
    void note_wall_run_limits() { had_wall_run_limits_ = true; }

private:
    std::uint32_t node_;
    std::map<client::TaskKey, Task> tasks_;
    std::size_t running_{};  // the entries of tasks_ that run
    std::uint64_t next_task_{1};
    std::set<Uuid> exited_with_zero_;
    std::map<Uuid, Instant> first_starts_;  // by the machine's monotonic clock
    bool had_wall_run_limits_{};
};

}  // namespace drover::sim
