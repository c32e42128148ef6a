// /v1/operator/keyring
#include "agent/api/routes.hpp"

namespace drover::agent {

void route_root_keyring(const ExchangePtr& exchange, const Rest&) { exchange->fail(404, ""); }

}  // namespace drover::agent
