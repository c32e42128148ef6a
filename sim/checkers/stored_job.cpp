// See stored_job.hpp.
#include "sim/checkers/stored_job.hpp"

#include <algorithm>

#include "engine/schema/job.pb.h"
#include "engine/schema/network.pb.h"
#include "engine/schema/node.pb.h"
#include "engine/schema/task.pb.h"
#include "engine/schema/value.pb.h"

namespace drover::sim {

const schema::TaskGroup* group_named(const schema::Job& job, std::string_view name) {
    for (const auto& group : job.task_groups()) {
        if (group.name() == name) return &group;
    }
    return nullptr;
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
    if (job.node_pool() != "all" && job.node_pool() != node.node_pool()) return false;
    return std::all_of(job.constraints().begin(), job.constraints().end(), [&](const auto& one) {
        return one.l_target() != "${node.class}" || one.r_target() == node.node_class();
    });
}

bool needs_distinct_hosts(const schema::Job& job) {
    return std::any_of(job.constraints().begin(), job.constraints().end(),
                       [](const auto& one) { return one.operand() == "distinct_hosts"; });
}

bool is_meant_to_fail(const schema::Job& job) {
    const auto& env = job.task_groups(0).tasks(0).env();
    return std::any_of(env.begin(), env.end(), [](const auto& pair) {
        return pair.key() == "SIM_EXIT_CODE" && pair.value() != "0";
    });
}

}  // namespace drover::sim
