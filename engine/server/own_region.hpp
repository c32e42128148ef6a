// Refuses to start a server on the data of another region. In every release's data, the region is
// recorded in the server's last registration in the snapshot or log.
#pragma once

#include "engine/base/result.hpp"
#include "engine/raft/types.hpp"
#include "engine/state/view.hpp"

namespace drover::server {

// `view` is the state of the snapshot that precedes `log`.
[[nodiscard]] Result<void> check_own_region(const schema::ServerInfo& self,
                                            const state::StateView& view,
                                            const raft::DurableState& log);

}  // namespace drover::server
