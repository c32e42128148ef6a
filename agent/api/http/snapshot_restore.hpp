// Brings a snapshot back into the running cluster, whatever its size.
#pragma once

#include "agent/api/http/exchange.hpp"

namespace drover::agent {

// As much as a request may have; a million allocations take a fraction of it.
constexpr std::size_t snapshot_bytes_max = std::size_t{2} << 30;

// Answers the exchange, whose body is the file, once the state of the file has taken the place of
// the cluster's.
void restore_snapshot(const ExchangePtr& exchange);

}  // namespace drover::agent
