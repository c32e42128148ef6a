// Runs the model of tasks beside the agent of one node, and keeps it across the agent's restarts.
#pragma once

#include <span>

#include "sim/checks/tasks/call_pacing.hpp"
#include "sim/checks/tasks/disk_problems.hpp"
#include "sim/checks/tasks/file_retention.hpp"
#include "sim/checks/tasks/registrations.hpp"
#include "sim/checks/tasks/request_pacing.hpp"
#include "sim/checks/tasks/server_contact.hpp"
#include "sim/model/tasks/history.hpp"

namespace drover::sim {

class NodeProcess;
class World;

class AgentMonitor {
public:
    // Otherwise it follows only the allocations of the jobs that the scenario touches.
    explicit AgentMonitor(bool follows_every_job) : follows_every_job_{follows_every_job} {}

    [[nodiscard]] bool follows_every_job() const { return follows_every_job_; }
    void step_begins(World& world, const NodeProcess& node, std::span<const client::Input> inputs);
    void stepped(World& world, const NodeProcess& node, std::span<const client::Effect> effects);

private:
    struct Tracked {
        task_model::Allocation allocation;
        task_model::Obligation obligation{};
    };
    // What an agent must remember after a restart, if its writes have reached the disk.
    struct Memory {
        std::map<Uuid, Tracked> allocations;
        Instant contact_at{};  // forward steps of the wall clock move it back
        Duration wall_offset{};
        bool has_abandoned_cluster{};
    };
    // This part ends with the agent's process.
    struct Session {
        std::uint64_t incarnation{};
        task_model::Agent agent{};
        ServerContact contact{};
        Instant answered_at{};
        Instant status_heard_at{};
        RequestPacing pacing{};
        CallPacing calls{};
        DiskProblems disk{};
        Registrations registrations{};
        FileRetention files{};
        std::uint64_t catalog_epoch{};
        int unstored_contacts{};  // in a row
        client::WriteState last_write{};
        int repeated_writes{};
        std::optional<std::uint64_t>
            awaited_sync{};  // the disk's count once the open write is done
    };

    void restart(World& world, const NodeProcess& node);
    void judge_quarantines(World& world, const NodeProcess& node);
    void follow_clock();
    void take_response(const NodeProcess& node, const client::ResponseReceived& input);
    void judge_obligations(World& world, const NodeProcess& node) const;
    void judge_write(World& world, const NodeProcess& node, const client::WriteState& write);
    void judge_registration(World& world, const NodeProcess& node,
                            const schema::Request& request) const;
    void judge_stored_contact(World& world, const NodeProcess& node,
                              std::span<const client::Effect> effects);
    void follow_catalog_epoch(std::uint64_t epoch);
    void follow_node_status(const std::string& status);
    void follow_write(const NodeProcess& node, std::span<const client::Effect> effects);

    bool follows_every_job_;
    Memory memory_, writing_, written_;
    Session session_;
    Instant resumed_at_{}, stall_ended_at_{};  // by the true time

    // These describe the step in progress. The pointers lead into `inputs_`.
    Instant now_{}, began_at_{};
    WallTime wall_{};
    bool has_contact_{};  // a heartbeat is answered
    std::vector<client::Input> inputs_;
    const schema::AllocationList* list_{};
    std::vector<const schema::Allocation*> new_rows_;
};

}  // namespace drover::sim
