// The node that this machine registers as: who it is, what it has, which drivers work.
#pragma once

#include <memory>
#include <string>

#include "agent/config/config.hpp"
#include "engine/base/result.hpp"
#include "engine/base/uuid.hpp"

namespace drover::schema {
class Node;
}

namespace drover::agent {

class ParallelProbes;

[[nodiscard]] Result<Uuid> load_node_identity(const Config& config);

// Identity and secret are read from the client's directory, or minted there once.
[[nodiscard]] Result<std::shared_ptr<schema::Node>> describe_node(const Config& config,
                                                                  const std::string& http_address,
                                                                  ParallelProbes& questions);

// The node with this machine's addresses as they are now, and nothing else changed.
void renew_network(schema::Node& node, const Config& config, const std::string& http_address);

}  // namespace drover::agent
