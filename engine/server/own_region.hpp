// Refuses to start a server on the data of another region. The server's last registration in its
// snapshot and log names the region, in the data of every release.
#pragma once

#include "engine/base/result.hpp"
#include "engine/raft/types.hpp"
#include "engine/state/view.hpp"

namespace drover::server {

// `view` is the state of the snapshot with which `log` begins.
[[nodiscard]] Result<void> check_own_region(const schema::ServerInfo& self,
                                            const state::StateView& view,
                                            const raft::DurableState& log);

}  // namespace drover::server
