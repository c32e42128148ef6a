// identities
#include "agent/api/routes.hpp"

namespace drover::agent {

void route_well_known(const ExchangePtr& exchange, const Rest&) { exchange->fail(404, ""); }
void route_introduction(const ExchangePtr& exchange, const Rest&) { exchange->fail(404, ""); }
void route_node_identity(const ExchangePtr& exchange, const Rest&) { exchange->fail(404, ""); }

}  // namespace drover::agent
