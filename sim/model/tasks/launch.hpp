// What a driver must receive to start a task.
#pragma once

#include "engine/schema/node.pb.h"
#include "sim/model/tasks/history.hpp"

namespace drover::sim::task_model {

struct Launch {
    const schema::Task& task;
    const schema::Allocation& allocation;
    const std::vector<std::pair<std::string, std::string>>& environment;
    const std::optional<std::string>& payload;
    bool keeps_templates{};
};

void judge_launch(const Allocation& allocation, const Task& task, const schema::Node& node,
                  const Launch& launch, StepContext& context);

}  // namespace drover::sim::task_model
