// The check "collection" on a node: the files of a finished allocation stay until the servers, an
// operator, a full disk or gc_max_allocs call for their removal, and then they go.
#pragma once

#include <map>
#include <set>

#include "sim/checks/tasks/allocation_step.hpp"

namespace drover::sim {

class NodeProcess;
class World;

// Follows one agent process.
class FileRetention {
public:
    // Since `connected_since`, the agent has had no report in flight.
    void judge(World& world, const NodeProcess& node, const AgentStep& step, Instant now,
               Instant connected_since);

private:
    struct Held {
        Uuid previous;
        Instant live_at;  // this agent has not seen its end before then
        bool migrates{};
        bool has_ended{}, is_end_acknowledged{};
        client::Ticket report{};  // the request that tells its end
        bool is_released{};       // by the servers or an operator
        bool is_space_needed{};
    };
    struct Request {
        Uuid allocation;
        Instant deadline;
    };

    void take_list(const NodeProcess& node, const schema::AllocationList& list, Instant now);
    void take(const client::GarbageAsked& request, Instant now);
    void take(const client::SendRequest& effect);
    void judge_answer(World& world, const NodeProcess& node, const client::Answer& answer,
                      Instant now);
    void judge_removal(World& world, const NodeProcess& node, const Uuid& id, Instant now);
    [[nodiscard]] std::size_t removable_count(const NodeProcess& node) const;

    std::map<Uuid, Held> held_;
    std::map<client::AskId, Request> requests_;
    std::set<Uuid> removals_;  // those in progress
    Instant started_at_ = task_model::never;
    int missed_removals_{};
    bool is_too_dense_{};
};

}  // namespace drover::sim
