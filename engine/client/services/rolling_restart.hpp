// One allocation's side of a rolling restart. The allocation requests a restart slot, restarts the
// tasks whose templates changed once the servers grant it, and releases the slot when it is healthy
// again. A job restart, which an operator starts, does the same for all running tasks.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "engine/client/services/health.hpp"
#include "engine/client/turn.hpp"
#include "engine/schema/client_state.pb.h"

namespace drover::client {

class RollingRestart {
public:
    RollingRestart() = default;
    explicit RollingRestart(const schema::RollingRestartRecord& record);
    [[nodiscard]] schema::RollingRestartRecord record() const;

    // The ID of the current slot request. 0 if the allocation neither waits for a slot nor holds
    // one.
    [[nodiscard]] std::uint64_t wish() const { return request_id_; }
    // Marks the files of this task attempt as outdated. Returns false if they were already marked.
    [[nodiscard]] bool add(const TaskKey& key, WallTime wall);
    // Applies Allocation.job_restart, where 0 cancels. Returns true if record() has changed.
    [[nodiscard]] bool set_job_restart(std::uint64_t index, WallTime wall);
    [[nodiscard]] bool has_had_job_restart() const { return job_restart_ != 0; }
    // Returns 0 while a job restart is in progress.
    [[nodiscard]] std::uint64_t completed_job_restart() const {
        return phase_ == Record::COMPLETED ? job_restart_ : 0;
    }

    struct Step {
        std::vector<std::string> restarts;
        bool is_job_restart{};  // the reason of `restarts`
        std::string unhealthy;  // why the health deadline was missed; reported only once
        bool has_changed{};     // record() has changed and must be saved
    };
    // `granted` is the ID of the slot request that the servers have granted. `complaint` says why
    // the allocation's services are unhealthy.
    [[nodiscard]] Step advance(std::uint64_t granted, const std::vector<TaskFacts>& tasks,
                               const std::string& complaint, const HealthRules& rules,
                               const Turn& turn);
    [[nodiscard]] std::optional<Instant> deadline() const;

private:
    using Record = schema::RollingRestartRecord;

    void release_slot(WallTime wall);
    void renew_request(WallTime wall);
    void judge(const std::vector<TaskFacts>& tasks, const std::string& complaint,
               const HealthRules& rules, const Turn& turn, Step& step);

    std::uint64_t request_id_{};
    std::uint64_t last_request_id_{};
    std::map<std::string, std::uint64_t> outdated_;  // task name -> attempt with outdated files
    bool has_begun_{};
    bool is_overdue_{};
    bool is_for_templates_{};  // cancelling a job restart does not end the one that has begun
    std::optional<HealthTracker> health_;
    std::uint64_t job_restart_{};
    Record::JobRestartPhase phase_ = Record::COMPLETED;
};

}  // namespace drover::client
