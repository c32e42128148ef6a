#include "agent/client/recovery/adopted_tasks.hpp"

namespace drover::agent {

void add_adopted_driver(drivers::DriverRegistry& /*registry*/) {}

}  // namespace drover::agent
