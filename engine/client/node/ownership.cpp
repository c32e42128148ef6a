#include "engine/client/node/ownership.hpp"

#include <algorithm>

namespace drover::client {
namespace {

// Far more servers than a cluster has at any one time.
constexpr std::size_t servers_max = 64;
// The index of a table that was never written.
constexpr std::uint64_t never_restored = 1;

}  // namespace

Ownership::Ownership(const schema::ClientAgentRecord& stored)
    : servers_{stored.server_raft_ids().begin(), stored.server_raft_ids().end()},
      restore_index_{stored.restore_index()},
      state_replaced_{stored.state_replaced()},
      abandoned_{stored.abandoned()} {}

void Ownership::store(schema::ClientAgentRecord& record) const {
    record.mutable_server_raft_ids()->Assign(servers_.begin(), servers_.end());
    record.set_restore_index(restore_index_);
    record.set_state_replaced(state_replaced_);
    record.set_abandoned(abandoned_);
}

std::optional<schema::ServerIds> Ownership::owner() const {
    if (abandoned_) return std::nullopt;
    schema::ServerIds owner;
    owner.mutable_raft_ids()->Assign(servers_.begin(), servers_.end());
    return owner;
}

void Ownership::abandon() { abandoned_ = state_replaced_ = changed_ = true; }

void Ownership::learn(const schema::NodeWritten& written) {
    std::vector<std::uint64_t> raft_ids;
    for (const auto& server : written.servers()) raft_ids.push_back(server.raft_id());
    learn_servers(raft_ids);
}

bool Ownership::learn(const schema::StateOrigin& origin) {
    learn_servers({origin.servers().raft_ids().begin(), origin.servers().raft_ids().end()});
    const std::uint64_t index =
        origin.restore_index() > never_restored ? origin.restore_index() : 0;
    if (std::exchange(restore_index_, index) == index) return false;
    state_replaced_ = changed_ = true;
    return true;
}

void Ownership::learn_servers(const std::vector<std::uint64_t>& raft_ids) {
    if (raft_ids.empty()) return;
    const auto is_known = [this](std::uint64_t id) {
        return std::ranges::find(servers_, id) != servers_.end();
    };
    if (!servers_.empty() && std::ranges::none_of(raft_ids, is_known)) {
        servers_.clear();
        note_state_replaced();
    }
    for (const std::uint64_t id : raft_ids) {
        if (is_known(id)) continue;
        if (servers_.size() >= servers_max) servers_.erase(servers_.begin());
        servers_.push_back(id);
        changed_ = true;
    }
}

void Ownership::note_state_replaced() {
    if (!std::exchange(state_replaced_, true)) changed_ = true;
}

void Ownership::note_complete_list() {
    if (state_replaced_ || abandoned_) changed_ = true;
    state_replaced_ = abandoned_ = false;
}

}  // namespace drover::client
