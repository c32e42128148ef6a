// Stores a node's dynamic metadata in a separate file, which earlier releases ignore.
#pragma once

#include "agent/config/config.hpp"
#include "engine/client/node/node_meta.hpp"

namespace drover::agent {

[[nodiscard]] Result<client::NodeMeta> load_node_meta(const Config& config);
[[nodiscard]] Result<void> save_node_meta(const Config& config, const client::NodeMeta& meta);

}  // namespace drover::agent
