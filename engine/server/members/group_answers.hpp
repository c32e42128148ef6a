// Answers queries about the Raft group: its members, its leader and this server's Raft state.
// Internal.
#pragma once

#include "engine/schema/request.pb.h"
#include "engine/server/members/group.hpp"

namespace drover::server {

[[nodiscard]] schema::RaftConfiguration raft_configuration(const Group& group);
// The result is empty if there is no leader.
[[nodiscard]] schema::LeaderInfo leader_info(const Group& group);
[[nodiscard]] schema::RaftState raft_state(const Group& group, const schema::ServerInfo& self);

// Whether the query needs the Raft state, and not only the replicated state.
[[nodiscard]] bool is_about_group(const schema::Query& query);
void fill_about_group(schema::Response& response, const schema::Query& query, const Group& group,
                      const schema::ServerInfo& self);

}  // namespace drover::server
