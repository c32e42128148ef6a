#include "sim/checks/placement/stored_job.hpp"

#include <algorithm>

#include "engine/schema/job.pb.h"
#include "engine/schema/network.pb.h"
#include "engine/schema/node.pb.h"
#include "engine/schema/task.pb.h"
#include "engine/schema/value.pb.h"
#include "sim/model/placement/placer.hpp"

namespace drover::sim {

const schema::TaskGroup* group_named(const schema::Job& job, std::string_view name) {
    return model::find_group(job, name);
}

std::uint32_t desired_count(const schema::Job& job) {
    std::uint32_t count = 0;
    for (const auto& group : job.task_groups()) count += static_cast<std::uint32_t>(group.count());
    return count;
}

bool runs_on_every_node(const schema::Job& job) {
    return job.type() == "system" || job.type() == "sysbatch";
}

bool allows_node(const schema::Job& job, const schema::Node& node) {
    return model::suits(node, job, {}).answer != model::Fit::no;
}

bool needs_distinct_hosts(const schema::Job& job) {
    return std::any_of(job.constraints().begin(), job.constraints().end(),
                       [](const auto& one) { return one.operand() == "distinct_hosts"; });
}

}  // namespace drover::sim
