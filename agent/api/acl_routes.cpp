// /v1/acl
#include "agent/api/routes.hpp"

namespace drover::agent {

void route_acl(const ExchangePtr& exchange, const Rest&) { exchange->fail(404, ""); }

}  // namespace drover::agent
