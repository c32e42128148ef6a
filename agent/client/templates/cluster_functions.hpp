// Implements nomadService, nomadVar and the related template functions, with the results that
// consul-template gives. Also implements the provider "nomad" of `secret` blocks.
#pragma once

#include <memory>

#include "agent/client/templates/cluster_reader.hpp"

namespace drover::schema {
class Secret;
}

namespace drover::agent::lookups {

[[nodiscard]] AddFunctions cluster_functions(std::shared_ptr<ClusterReader> reader);
[[nodiscard]] Result<Lookup> cluster_secret(ClusterReader& reader, const schema::Secret& block);

}  // namespace drover::agent::lookups
