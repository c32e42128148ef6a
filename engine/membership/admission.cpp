#include "engine/membership/admission.hpp"

#include <algorithm>

#include "engine/schema/request.pb.h"
#include "engine/schema/server.pb.h"

namespace drover::membership {
namespace {

schema::ServerInfo server_info_of(const Card& card) {
    schema::ServerInfo info;
    info.set_raft_id(card.raft_id);
    info.set_id(card.id.raw());
    info.set_name(card.name);
    info.set_region(card.region);
    info.set_address(card.peer_address);
    info.set_serf_address(card.join_address);
    info.set_raft_protocol(card.raft_protocol);
    info.set_release(card.release);
    return info;
}

}  // namespace

// A server with join addresses first looks for a cluster, even if it could form one alone.
FirstStep first_step(bool has_state, std::uint32_t bootstrap_expect, bool has_join_addresses) {
    if (has_state) return FirstStep::resume;
    return bootstrap_expect == 1 && !has_join_addresses ? FirstStep::bootstrap
                                                        : FirstStep::handshake;
}

Card card_of(const schema::ServerInfo& self, std::uint32_t bootstrap_expect, bool has_state,
             std::uint32_t level_min, std::uint32_t level_max) {
    Card card{*Uuid::from_raw(self.id()),
              self.raft_id(),
              self.name(),
              self.region(),
              self.serf_address(),
              self.address(),
              bootstrap_expect,
              self.raft_protocol(),
              self.release(),
              has_state,
              level_min,
              level_max};
    card.datacenter = self.datacenter();
    return card;
}

ServerInfos first_voters(const std::vector<Card>& founders) {
    ServerInfos voters;
    for (const Card& card : founders)
        voters.push_back(std::make_shared<const schema::ServerInfo>(server_info_of(card)));
    return voters;
}

std::optional<schema::Request> admission_request(const Card& newcomer, const ServerInfos& known) {
    const bool is_known = std::ranges::any_of(
        known, [&](const auto& server) { return server->raft_id() == newcomer.raft_id; });
    // An operator has permanently removed this former member. The next member that it contacts will
    // notify it.
    if (newcomer.outside && !is_known) return std::nullopt;
    schema::Request request;
    request.set_region(newcomer.region);
    auto& info = *request.mutable_register_server()->mutable_server() = server_info_of(newcomer);
    info.set_level_min(newcomer.level_min);
    info.set_level_max(newcomer.level_max);
    return request;
}

std::optional<bool> is_member(bool is_in_configuration, bool wants_to_return) {
    if (wants_to_return) return false;
    return is_in_configuration ? std::optional{true} : std::nullopt;
}

}  // namespace drover::membership
