// The check "registration": one agent process registers again when its attributes or the state of
// its disk change, or when the servers have lost it, and not otherwise. It reads only the agent's
// inputs and effects.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "sim/checks/tasks/allocation_step.hpp"
#include "sim/checks/tasks/disk_problems.hpp"

namespace drover::sim {

class NodeProcess;
class World;

class Registrations {
public:
    void judge(World& world, const NodeProcess& node, const AgentStep& step,
               const DiskProblems& disk);

private:
    void take(const client::Input& input);
    void take_response(const client::ResponseReceived& input);
    // Returns what is wrong with the request, or null.
    [[nodiscard]] const char* sent(const client::SendRequest& effect, bool has_disk_problem);

    std::optional<client::Ticket> open_;  // the latest registration or heartbeat
    bool is_registering_{};
    std::map<std::string, std::string> attributes_;     // of the latest registration
    std::map<std::string, std::string> fingerprinted_;  // since the agent's start
    bool must_register_{true}, may_register_{true};
    std::uint64_t disk_changes_{};
};

}  // namespace drover::sim
