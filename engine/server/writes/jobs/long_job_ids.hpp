// Lets a request reach a job whose id is too long for a URL. Only earlier releases stored such ids.
// Internal.
#pragma once

#include "engine/server/boundary.hpp"

namespace drover::server {

// If the request reads or stops a job by an id beyond the limit of ids, and exactly one stored job
// begins with that id, returns a copy that names this job. Otherwise returns the request itself.
[[nodiscard]] RequestPtr with_whole_job_id(const state::StateView& view, RequestPtr request);

}  // namespace drover::server
