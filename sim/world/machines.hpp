// Describes a scenario's servers and nodes as their agents would register them.
#pragma once

#include <cstdint>
#include <memory>
#include <set>

#include "engine/base/prng.hpp"
#include "engine/schema/job.pb.h"
#include "engine/schema/node.pb.h"
#include "engine/server/boundary.hpp"
#include "engine/server/server.hpp"
#include "sim/scenario/scenario.hpp"

namespace drover::sim {

[[nodiscard]] server::ServerInfoPtr make_server(const Scenario& scenario, Prng& prng,
                                                std::uint32_t number);

// `number` counts all nodes, and `of_class` counts those of the node's class.
[[nodiscard]] std::shared_ptr<const schema::Node> make_node(const Scenario& scenario,
                                                            const NodeClass& nodes, Prng& prng,
                                                            std::uint32_t number,
                                                            std::uint32_t of_class);

// Returns a stored node as its agent registers it.
[[nodiscard]] std::shared_ptr<schema::Node> fingerprint_of(const schema::Node& stored);

[[nodiscard]] std::set<std::string> volume_names_of(const schema::TaskGroup& group);

}  // namespace drover::sim
