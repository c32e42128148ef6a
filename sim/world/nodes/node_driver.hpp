// The task driver and container runtime of a simulated machine. It pulls images, and starts,
// signals, stops and recovers the entries of NodeTasks.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "engine/client/boundary.hpp"
#include "sim/scenario/step.hpp"

namespace drover::sim {

class World;
class NodeProcess;

class NodeDriver {
public:
    explicit NodeDriver(std::uint32_t node) : node_{node} {}

    // Returns false if no earlier agent has begun this start.
    bool attach(World& world, const client::StartTask& effect);
    void start(World& world, const client::StartTask& effect);
    void recover(World& world, const client::RecoverTask& effect);
    void stop(World& world, const client::StopTask& effect);
    void destroy(World& world, const client::TaskKey& key);
    void signal(World& world, const client::SignalTasks& effect);
    void run_scripts(World& world, const client::RunScripts& effect);
    void reboot() { launching_.clear(); }

    // Each task of the job reacts after a random part of the splay, or in its restart slot. After a
    // `broken` change, and until the next one, the job's tasks that start here fail their checks.
    void change_templates(World& world, const std::string& job, Duration splay, ChangeMode mode,
                          bool broken = false);
    [[nodiscard]] bool has_broken_templates(const std::string& job) const {
        return broken_templates_.contains(job);
    }
    // The container runtime does not answer for this long. Its tasks keep running.
    void restart_runtime(World& world, Duration away);
    [[nodiscard]] Instant runtime_back_at() const { return runtime_back_at_; }

private:
    // A StartTask in progress, without its environment, which takes kilobytes.
    struct Launch {
        client::TaskKey key;
        std::shared_ptr<const schema::Allocation> allocation;
        std::string driver;
        std::optional<std::pair<Duration, int>> end;  // as its environment specifies
        bool keeps_data{};
        Instant requested_at{};
        Duration ready_after{};
        std::optional<Duration> hangs_after{};
        std::shared_ptr<const schema::Task> task{};  // only if it has a template or a token
        Duration stop_time{};
    };

    [[nodiscard]] Duration time_to_pull(World& world, const client::StartTask& effect);
    void start_pulled(World& world, const client::StartTask& effect);
    void finish_start(World& world, const Launch& launch);
    void spawn(World& world, const Launch& launch);
    // Returns the task's run time and exit code, or nullopt if it runs until it is stopped.
    std::optional<std::pair<Duration, int>> own_end(World& world, const Launch& launch);
    void end_earlier_attempt(World& world, const client::TaskKey& key);
    bool retry_when_back(World& world, std::function<void(World&, NodeProcess&)> call);
    void reap(World& world);
    void reap_later(World& world);

    std::uint32_t node_;
    std::map<std::string, Instant> images_;  // when each job's pull ends
    std::set<client::TaskKey> launching_;
    std::set<client::TaskKey> failed_starts_;
    std::map<client::TaskKey, Instant> destroyed_at_;
    std::set<std::string> broken_templates_;  // by job
    Instant runtime_back_at_{};
    bool has_runtime_restarted_{};
};

}  // namespace drover::sim
