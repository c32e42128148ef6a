// Builds the Envoy task of a sidecar or a gateway.
#pragma once

#include "engine/schema/job.pb.h"

namespace drover::jobspec {

// Adds the task unless the group has it, and lays the service's `sidecar_task` over it.
const schema::Task& add_proxy_task(schema::TaskGroup& group, schema::Service& service);

}  // namespace drover::jobspec
