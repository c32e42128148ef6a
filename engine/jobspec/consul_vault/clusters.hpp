// Says which Vault and Consul clusters a job uses.
#pragma once

#include <set>
#include <string>

#include "engine/schema/job.pb.h"

namespace drover::jobspec {

// Names these clusters wherever the job uses one without naming it. An empty name changes nothing.
// Call it before canonicalise(), which fills in "default".
void use_default_clusters(schema::Job& job, const std::string& vault, const std::string& consul);

// The job must be canonical.
[[nodiscard]] std::set<std::string> vault_clusters_of(const schema::Job& job);
[[nodiscard]] std::set<std::string> consul_clusters_of(const schema::Job& job);

}  // namespace drover::jobspec
