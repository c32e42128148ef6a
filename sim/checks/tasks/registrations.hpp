// The check "registration": one agent process registers again when its attributes or the state of
// its disk change, or when the servers have lost it, and not otherwise. It reads only the agent's
// inputs and effects. Since it follows the disk, it also requires the retry of a failed write.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "sim/checks/tasks/allocation_step.hpp"

namespace drover::sim {

class NodeProcess;
class World;

class Registrations {
public:
    void judge(World& world, const NodeProcess& node, const AgentStep& step);

private:
    void take(const client::Input& input);
    void take_response(const client::ResponseReceived& input);
    void set_disk_problem(bool has_problem);
    // Returns what is wrong with the request, or null.
    [[nodiscard]] const char* sent(const client::SendRequest& effect);

    std::optional<client::Ticket> open_;  // the latest registration or heartbeat
    bool is_registering_{};
    std::map<std::string, std::string> attributes_;     // of the latest registration
    std::map<std::string, std::string> fingerprinted_;  // since the agent's start
    bool must_register_{true}, may_register_{true};
    bool is_disk_full_{}, is_disk_failing_{}, has_disk_problem_{};
    bool is_writing_{}, owes_write_{};
    bool knows_final_level_{};  // no higher one changes how a node stores its allocations
    std::optional<client::Ticket> level_query_;
};

}  // namespace drover::sim
