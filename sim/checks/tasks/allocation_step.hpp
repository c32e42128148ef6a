// Passes what one step of an agent means for one allocation to the model of tasks.
#pragma once

#include <span>

#include "engine/client/boundary.hpp"
#include "engine/client/client.hpp"
#include "sim/model/tasks/history.hpp"

namespace drover::schema {
class AllocationList;
}

namespace drover::sim {

struct AgentStep {
    std::span<const client::Input> inputs;
    std::span<const client::Effect> effects;
    const schema::AllocationList* list{};  // the answer to the agent's open watch, if it has come
    const schema::Node& node;
};

// Returns null if the list lacks the allocation's job.
[[nodiscard]] std::shared_ptr<const schema::Job> listed_job(const schema::AllocationList& list,
                                                            const schema::Allocation& row);

// Returns false if the model cannot follow the allocation any further.
[[nodiscard]] bool judge_allocation_step(const AgentStep& step, const Uuid& id,
                                         const client::AllocationProgress& progress,
                                         task_model::Allocation& allocation,
                                         task_model::StepContext& context);

}  // namespace drover::sim
