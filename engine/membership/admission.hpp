// Connects the join handshake to a server: how the server starts, who its first voters are, and
// which newcomers it admits.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "engine/membership/boundary.hpp"

namespace drover::schema {
class Request;
class ServerInfo;
}  // namespace drover::schema

namespace drover::membership {

using ServerInfos = std::vector<std::shared_ptr<const schema::ServerInfo>>;

enum class FirstStep : std::uint8_t {
    resume,     // start from the disk
    bootstrap,  // start as the only voter of a new cluster
    handshake,  // wait for FormCluster or AwaitCluster
};
[[nodiscard]] FirstStep first_step(bool has_state, std::uint32_t bootstrap_expect,
                                   bool has_join_addresses);

[[nodiscard]] Card card_of(const schema::ServerInfo& self, std::uint32_t bootstrap_expect,
                           bool has_state, std::uint32_t level_min, std::uint32_t level_max);
// Returns the first voters for FormCluster. They carry no feature levels: each server registers its
// own.
[[nodiscard]] ServerInfos first_voters(const std::vector<Card>& founders);
// Returns the request for AdmitServer, or nullopt if the newcomer may not join. `known` lists the
// servers in the cluster's state.
[[nodiscard]] std::optional<schema::Request> admission_request(const Card& newcomer,
                                                               const ServerInfos& known);
// Returns true for BecameMember, false for LostMembership, and nullopt if neither applies.
[[nodiscard]] std::optional<bool> is_member(bool is_in_configuration, bool wants_to_return);

}  // namespace drover::membership
