// The check "lifecycle": the tasks of an allocation start in the order of their lifecycle hooks.
#pragma once

#include <set>
#include <string>
#include <utility>

#include "engine/client/boundary.hpp"

namespace drover::sim {

class NodeProcess;
class World;

class TaskOrderChecker {
public:
    void task_started(World& world, const NodeProcess& node, const client::TaskKey& key);
    void task_ended(const client::TaskKey& key) { ended_.emplace(key.allocation, key.task); }

private:
    std::set<std::pair<Uuid, std::string>> started_, ended_;
};

}  // namespace drover::sim
