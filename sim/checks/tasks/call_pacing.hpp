// A part of the check "pacing": one agent process backs off after a failed call to a server that
// signs identities, to a volume plugin, or to the node that has an allocation's data.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "sim/checks/tasks/allocation_step.hpp"

namespace drover::sim {

class NodeProcess;
class World;

class CallPacing {
public:
    void judge(World& world, const NodeProcess& node, const AgentStep& step, Instant now);

private:
    struct Failure {
        Instant at;
        int hasty_retries{};  // in a row
    };

    void take(const client::Input& input, Instant now);
    void ended(const std::string& subject, bool has_failed, Instant now);
    // Returns what the effect asks for, or an empty text if it is no such call.
    [[nodiscard]] std::string subject_of(const client::Effect& effect);

    std::map<std::string, Failure> failures_;              // by subject, until a call succeeds
    std::map<std::uint64_t, std::string> open_csi_calls_;  // their subjects
};

}  // namespace drover::sim
