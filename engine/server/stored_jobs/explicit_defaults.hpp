// Nomad stores some defaults that Drover leaves out. These functions copy them from the stored
// version of a part to the written one, so that they are no change.
#pragma once

#include "engine/schema/job.pb.h"

namespace drover::server {

// This leaves the group's tasks as they are.
void keep_explicit_defaults(schema::TaskGroup& group, const schema::TaskGroup& stored);
void keep_explicit_defaults(schema::Task& task, const schema::Task& stored);

}  // namespace drover::server
