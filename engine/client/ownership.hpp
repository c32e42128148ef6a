// Which cluster owns this node's allocations, and whether that cluster's state was replaced.
//
// A cluster has no id of its own that snapshots of every release would hold. Servers are the node's
// own if their state has the node, as after a restore, or if one of them has served the node
// before, as after the node was purged. The servers decide that when the node registers.
#pragma once

#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "engine/schema/client_state.pb.h"
#include "engine/schema/request.pb.h"

namespace drover::client {

class Ownership {
public:
    explicit Ownership(const schema::ClientAgentRecord& stored);
    void store(schema::ClientAgentRecord& record) const;
    // True once after each change that must be stored.
    [[nodiscard]] bool take_change() { return std::exchange(changed_, false); }

    // For a registration. None after abandon(): any servers may then take the node.
    [[nodiscard]] std::optional<schema::ServerIds> owner() const;
    void abandon();

    // From servers that have accepted the node.
    void learn(const schema::NodeWritten& written);
    void learn(const schema::StateOrigin& origin);

    // While this holds, an allocation that a list lacks was not collected: the state never had it.
    [[nodiscard]] bool state_replaced() const { return state_replaced_; }
    void note_state_replaced();
    // Every allocation of the node was compared with a complete list.
    void note_complete_list();

private:
    void learn_servers(const std::vector<std::uint64_t>& raft_ids);

    std::vector<std::uint64_t> servers_;  // oldest first
    std::uint64_t restore_index_{};
    bool state_replaced_{};
    bool abandoned_{};
    bool changed_{};
};

}  // namespace drover::client
