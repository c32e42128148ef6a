// Restores a snapshot into the running cluster.
#pragma once

#include "agent/api/http/exchange.hpp"

namespace drover::agent {

// The largest snapshot that a request may upload. A million allocations need only a fraction of it.
constexpr std::size_t snapshot_bytes_max = std::size_t{2} << 30;

// Restores the snapshot file in the request's body, and responds once it has replaced the cluster's
// state.
void restore_snapshot(const ExchangePtr& exchange);

}  // namespace drover::agent
