// Servers as members of the cluster: out of what is replicated of them, and as JSON.
#pragma once

#include "agent/api/json/member.hpp"
#include "agent/config/config.hpp"
#include "engine/schema/json_value.hpp"
#include "engine/schema/request.pb.h"
#include "engine/schema/server.pb.h"

namespace drover::agent {

// Taken for alive and for no leader: neither is replicated.
[[nodiscard]] Member member_of(const schema::ServerInfo& server);
// As a server sees them. `config` fills in what an older one does not say of itself.
[[nodiscard]] std::vector<Member> members_of(const schema::MemberList& list, const Config& config);

[[nodiscard]] schema::JsonValue member_json(const Member& member);

}  // namespace drover::agent
