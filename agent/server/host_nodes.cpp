// ServerHost and the node agents that are connected to it. They turn to any server, so they are
// told where all of them are, at once when that changes: servers may move one after the other
// faster than a node would ask.
#include <utility>

#include "agent/server/server_host.hpp"
#include "engine/schema/request.pb.h"
#include "engine/schema/server.pb.h"
#include "io/runtime/clock.hpp"

namespace drover::agent {
namespace {

constexpr Duration telling_patience = std::chrono::seconds{5};

}  // namespace

void ServerHost::node_connected(const std::string& node) {
    const std::lock_guard lock{mutex_};
    if (++nodes_[node] == 1) tell_node(node);
}

void ServerHost::node_disconnected(const std::string& node) {
    const std::lock_guard lock{mutex_};
    const auto known = nodes_.find(node);
    if (known != nodes_.end() && --known->second == 0) nodes_.erase(known);
}

// Nothing while nobody leads: a server that is alone knows least.
schema::NodeWritten ServerHost::places_for_nodes() const {
    schema::NodeWritten told;
    if (leader_ == 0) return told;
    const schema::MemberList members = book_.members(io::now(), leader_);
    for (const auto& member : members.members()) {
        const schema::ServerInfo& server = member.server();
        if (server.departure() != schema::STAYS || server.address().empty()) continue;
        auto& place = *told.add_servers();
        place.set_raft_id(server.raft_id());
        place.set_name(server.name());
        place.set_address(server.address());
    }
    return told;
}

void ServerHost::tell_nodes() {
    const schema::NodeWritten now = places_for_nodes();
    std::vector<std::string> places;
    for (const auto& server : now.servers()) places.push_back(server.address());
    if (places.empty() || places == told_nodes_) return;
    told_nodes_ = std::move(places);
    for (const auto& [node, connections] : nodes_) tell_node(node);
}

void ServerHost::tell_node(const std::string& node) const {
    schema::Response told;
    *told.mutable_node_written() = places_for_nodes();
    if (transport_ == nullptr || told.node_written().servers().empty()) return;
    transport_->request(io::Node{node}, told.SerializeAsString(), telling_patience,
                        [](const io::RequestOutcome&) {});
}

// The replicated table may name an address that a server has just given up.
std::string ServerHost::encode_for_asker(const schema::Response& response) const {
    if (response.node_written().servers().empty()) return response.SerializeAsString();
    schema::Response current = response;
    const std::lock_guard lock{mutex_};
    if (auto places = places_for_nodes(); !places.servers().empty())
        current.mutable_node_written()->mutable_servers()->Swap(places.mutable_servers());
    return current.SerializeAsString();
}

}  // namespace drover::agent
