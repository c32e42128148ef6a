// /v1/agent/keyring
#include "agent/api/routes.hpp"

namespace drover::agent {

void route_gossip_keyring(const ExchangePtr& exchange, const Rest&) { exchange->fail(404, ""); }

}  // namespace drover::agent
