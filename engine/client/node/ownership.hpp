// Tracks which cluster owns this node's allocations, and whether that cluster's state was replaced.
//
// There is no cluster ID that the snapshots of every release contain. Servers own the node if their
// state contains it (as after a restore), or if one of them has served the node before (as after
// the node was purged). The servers make this decision when the node registers.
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
    // Returns true once after each change that must be persisted.
    [[nodiscard]] bool take_change() { return std::exchange(changed_, false); }

    // Returns the server IDs to send with a registration. After abandon() it returns nullopt, and
    // any cluster may accept the node.
    [[nodiscard]] std::optional<schema::ServerIds> owner() const;
    void abandon();

    // Record the identity of servers that have accepted the node.
    void learn(const schema::NodeWritten& written);
    // Returns true if the servers have restored a snapshot since the last call.
    bool learn(const schema::StateOrigin& origin);

    // While this is true, an allocation missing from the servers' list is an orphan that the new
    // state never had. Otherwise such an allocation was garbage-collected.
    [[nodiscard]] bool state_replaced() const { return state_replaced_; }
    void note_state_replaced();
    // Call this after all of the node's allocations have been reconciled with a complete list.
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
