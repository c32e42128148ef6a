// An allocation's health verdict, for which a deployment or a drain waits. The verdict is reached
// once for each deployment, and is stored with the allocation.
#pragma once

#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "engine/client/records/assignment.hpp"
#include "engine/client/services/health.hpp"
#include "engine/client/turn.hpp"
#include "engine/schema/client_state.pb.h"

namespace drover::client {

class DeploymentHealth {
public:
    DeploymentHealth() = default;
    explicit DeploymentHealth(const schema::ClientAllocationRecord& record);

    // The allocation has failed. Returns true if that decides its health.
    [[nodiscard]] bool on_failure(const Assignment& assignment, WallTime wall);
    // Starts or stops watching the tasks, and returns whether they are watched.
    [[nodiscard]] bool watch(bool may_run, const Assignment& assignment, Instant now);
    // Requires that watch() has returned true. Returns the verdict once it is reached.
    [[nodiscard]] std::optional<HealthVerdict> evaluate(const std::vector<TaskFacts>& tasks,
                                                        const std::string& complaint,
                                                        const Assignment& assignment,
                                                        const Turn& turn);
    [[nodiscard]] std::optional<Instant> deadline() const;

    void store(schema::ClientAllocationRecord& record) const;
    void report(const Assignment& assignment, schema::Allocation& update) const;

private:
    struct Idle {};
    struct Watching {
        HealthTracker tracker;
    };
    struct Decided {
        schema::AllocDeploymentStatus status;
        std::string deployment;  // its raw id
    };

    // The servers may hold a verdict that this node has not reached.
    [[nodiscard]] bool is_decided(const Assignment& assignment) const;
    void decide(bool healthy, const Assignment& assignment, WallTime wall);

    std::variant<Idle, Watching, Decided> state_;
};

}  // namespace drover::client
