// Adds the proxies, ports and exposed paths that the `connect` blocks of a job imply.
#pragma once

#include "engine/base/result.hpp"
#include "engine/schema/job.pb.h"
#include "engine/schema/objects/port_index.hpp"

namespace drover::jobspec {

// The job must be canonical, and stays so. A second call changes nothing. A wrong block is left to
// validation. All that it adds draws on the job's budget, and it fails if that runs out.
[[nodiscard]] Result<void> expand_connect(schema::Job& job);

// Returns the port on which a service listens inside its network, or 0 if only its placement
// decides that.
[[nodiscard]] int local_port_of(const schema::DeclaredPorts& ports, const schema::Service& service);

}  // namespace drover::jobspec
