// The part of ServerHost that deals with connected client nodes. A node may use any server, so the
// host pushes the list of server addresses as soon as it changes. Polling would be too slow when
// the servers change their addresses one after another.
#include <utility>

#include "agent/server/server_host.hpp"
#include "engine/schema/request.pb.h"
#include "engine/schema/server.pb.h"
#include "io/runtime/clock.hpp"

namespace drover::agent {
namespace {

constexpr Duration node_notify_timeout = std::chrono::seconds{5};

}  // namespace

void ServerHost::node_connected(const std::string& node) {
    const std::lock_guard lock{mutex_};
    if (++nodes_[node] == 1) notify_node(node);
}

void ServerHost::node_disconnected(const std::string& node) {
    const std::lock_guard lock{mutex_};
    const auto found = nodes_.find(node);
    if (found != nodes_.end() && --found->second == 0) nodes_.erase(found);
}

// Returns an empty list while there is no leader, because an isolated server's list may be stale.
schema::NodeWritten ServerHost::server_list_for_nodes() const {
    schema::NodeWritten update;
    if (leader_ == 0) return update;
    const schema::MemberList members = book_.members(io::now(), leader_);
    for (const auto& member : members.members()) {
        const schema::ServerInfo& server = member.server();
        if (server.departure() != schema::STAYS || server.address().empty()) continue;
        auto& entry = *update.add_servers();
        entry.set_raft_id(server.raft_id());
        entry.set_name(server.name());
        entry.set_address(server.address());
    }
    return update;
}

void ServerHost::notify_nodes() {
    const schema::NodeWritten now = server_list_for_nodes();
    std::vector<std::string> addresses;
    for (const auto& server : now.servers()) addresses.push_back(server.address());
    if (addresses.empty() || addresses == notified_addresses_) return;
    notified_addresses_ = std::move(addresses);
    for (const auto& [node, connections] : nodes_) notify_node(node);
}

void ServerHost::notify_node(const std::string& node) const {
    schema::Response update;
    *update.mutable_node_written() = server_list_for_nodes();
    if (transport_ == nullptr || update.node_written().servers().empty()) return;
    transport_->request(io::Node{node}, update.SerializeAsString(), node_notify_timeout,
                        [](const io::RequestOutcome&) {});
}

// Replaces the server list in a response to a node with the current one, because the replicated
// list may hold an address that a server has just given up.
std::string ServerHost::encode_for_caller(const schema::Response& response) const {
    if (response.node_written().servers().empty()) return response.SerializeAsString();
    schema::Response current = response;
    const std::lock_guard lock{mutex_};
    if (auto addresses = server_list_for_nodes(); !addresses.servers().empty())
        current.mutable_node_written()->mutable_servers()->Swap(addresses.mutable_servers());
    return current.SerializeAsString();
}

}  // namespace drover::agent
