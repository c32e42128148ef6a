// Connects an allocation's services to its tasks: registration, restarts caused by failing checks,
// rolling restarts, and the service report for the servers.
#pragma once

#include <cstdint>
#include <optional>

#include "engine/client/allocation/allocation_setup.hpp"
#include "engine/client/allocation/shutdown.hpp"
#include "engine/client/allocation/task_set.hpp"
#include "engine/client/services/rolling_restart.hpp"
#include "engine/client/services/service_set.hpp"

namespace drover::client {

class AllocationServices {
public:
    // Whether the allocation has services or takes part in rolling restarts.
    [[nodiscard]] static bool are_needed(const Assignment& assignment);

    AllocationServices() : set_{false} {}
    // After a restart of the agent, the services may be registered already.
    explicit AllocationServices(const schema::RollingRestartRecord& record)
        : set_{true}, restart_{record}, has_begun_{true} {}

    [[nodiscard]] ServiceSet& set() { return set_; }
    [[nodiscard]] const ServiceSet& set() const { return set_; }
    void assignment_changed() { ++assignment_revision_; }
    void reconcile(const AllocationSetup& setup, const Shutdown& shutdown, TaskSet& tasks,
                   const Assignment& assignment, Turn& turn);
    void restart_for_checks(TaskSet& tasks, const Assignment& assignment, Turn& turn) const;
    // Probes have their own deadline, in set().
    [[nodiscard]] std::optional<Instant> deadline(const Shutdown& shutdown) const;

    // The tasks may have to wait until the servers have accepted the group's services.
    void await_registration(const AllocationSetup& setup, const Shutdown& shutdown,
                            const Assignment& assignment, const Turn& turn);
    [[nodiscard]] bool awaits_registration() const { return registration_deadline_.has_value(); }
    void end_registration_wait() { registration_deadline_.reset(); }

    // The steps of a rolling restart. Each returns true if the allocation must be stored again.
    [[nodiscard]] bool queue_restart(const TaskFilesChanged& event, TaskRunner& task, Turn& turn);
    [[nodiscard]] bool follow_job_restart(const Assignment& assignment, WallTime wall);
    [[nodiscard]] bool advance_restart(TaskSet& tasks, const Assignment& assignment, Turn& turn);
    void store(schema::ClientAllocationRecord& record) const;

    // Returns true if there is a new report to send.
    [[nodiscard]] bool update_report(const Assignment& assignment, bool is_stand_in,
                                     const Turn& turn);
    // The same for the results of the checks, by which the servers know whether it serves.
    [[nodiscard]] bool update_check_results(const Assignment& assignment, WallTime wall);
    // The servers have applied a report with this sequence. Returns true if ours must overtake it.
    bool servers_have_sequence(std::uint64_t sequence);
    void report(schema::Allocation& update) const;

private:
    ServiceSet set_;
    RollingRestart restart_;
    std::uint64_t assignment_revision_{};
    schema::ServiceReport report_;
    std::optional<std::uint64_t> report_epoch_;          // empty if report_ must not be sent
    std::optional<schema::CheckResults> check_results_;  // empty while there is nothing to report
    bool has_wished_{};
    bool has_begun_{};  // the tasks have waited for the registration, or need not
    std::optional<Instant> registration_deadline_;
};

}  // namespace drover::client
