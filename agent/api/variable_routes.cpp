// /v1/var
#include "agent/api/routes.hpp"

namespace drover::agent {

void route_variables(const ExchangePtr& exchange, const Rest&) { exchange->fail(404, ""); }
void route_variable(const ExchangePtr& exchange, const Rest&) { exchange->fail(404, ""); }

}  // namespace drover::agent
