#include "agent/server/connected_nodes.hpp"

#include <utility>

#include "engine/schema/server.pb.h"
#include "io/runtime/clock.hpp"

namespace drover::agent {
namespace {

constexpr Duration node_notify_timeout = std::chrono::seconds{5};

}  // namespace

schema::NodeWritten server_list_for_nodes(const membership::AddressBook& book,
                                          std::uint64_t leader) {
    schema::NodeWritten update;
    if (leader == 0) return update;
    const schema::MemberList members = book.members(io::now(), leader);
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

void ConnectedNodes::connected(const std::string& node, const schema::NodeWritten& servers) {
    if (++connections_[node] == 1) notify(node, servers);
}

void ConnectedNodes::disconnected(const std::string& node) {
    const auto found = connections_.find(node);
    if (found != connections_.end() && --found->second == 0) connections_.erase(found);
}

void ConnectedNodes::publish(const schema::NodeWritten& servers) {
    std::vector<std::string> addresses;
    for (const auto& server : servers.servers()) addresses.push_back(server.address());
    if (addresses.empty() || addresses == published_) return;
    published_ = std::move(addresses);
    for (const auto& [node, count] : connections_) notify(node, servers);
}

void ConnectedNodes::notify(const std::string& node, const schema::NodeWritten& servers) const {
    if (transport_ == nullptr || servers.servers().empty()) return;
    schema::Response update;
    *update.mutable_node_written() = servers;
    transport_->request(io::Node{node}, update.SerializeAsString(), node_notify_timeout,
                        [](const io::RequestOutcome&) {});
}

}  // namespace drover::agent
