// See stored_job.hpp.
#include "sim/checkers/placement/stored_job.hpp"

#include <algorithm>
#include <optional>

#include "engine/schema/job.pb.h"
#include "engine/schema/network.pb.h"
#include "engine/schema/node.pb.h"
#include "engine/schema/task.pb.h"
#include "engine/schema/value.pb.h"
#include "sim/scenario/task_environment.hpp"

namespace drover::sim {
namespace {

std::optional<std::string> property_of(const schema::Node& node, const std::string& target) {
    if (target == "${node.class}") return node.node_class();
    if (target == "${node.datacenter}") return node.datacenter();
    if (target == "${node.unique.name}") return node.name();
    for (const auto& pair : node.meta()) {
        if (target == "${meta." + pair.key() + "}") return pair.value();
    }
    for (const auto& pair : node.attributes()) {
        if (target == "${attr." + pair.key() + "}") return pair.value();
    }
    return std::nullopt;
}

template <class Owner>
Fit constraints_fit(const Owner& owner, const schema::Node& node) {
    Fit fit = Fit::yes;
    for (const schema::Constraint& one : owner.constraints()) {
        const bool compares =
            (one.operand() == "=" || one.operand() == "!=") && !one.r_target().starts_with("${");
        const auto value = compares ? property_of(node, one.l_target()) : std::nullopt;
        if (!value) fit = Fit::unknown;
        if (value && (*value == one.r_target()) != (one.operand() == "=")) return Fit::no;
    }
    return fit;
}

Fit datacenter_fits(const schema::Job& job, const schema::Node& node) {
    Fit fit = job.datacenters().empty() ? Fit::yes : Fit::no;
    for (const std::string& name : job.datacenters()) {
        if (name == "*" || name == node.datacenter()) return Fit::yes;
        if (name.find('*') != std::string::npos) fit = Fit::unknown;
    }
    return fit;
}

}  // namespace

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

Fit node_fits(const schema::Job& job, const schema::TaskGroup& group, const schema::Node& node) {
    if (job.node_pool() != "all" && job.node_pool() != node.node_pool()) return Fit::no;
    Fit fit = std::min(
        {datacenter_fits(job, node), constraints_fit(job, node), constraints_fit(group, node)});
    for (const auto& volume : group.volumes()) {
        const auto& known = node.host_volumes();
        if (std::ranges::count(known, volume.source(), &schema::HostVolumeInfo::name) == 0)
            fit = std::min(fit, Fit::unknown);  // it may be a dynamic one
    }
    for (const schema::Task& task : group.tasks()) {
        fit = std::min(fit, constraints_fit(task, node));
        if (task.resources().cores() > 0 || !task.resources().devices().empty())
            fit = std::min(fit, Fit::unknown);
    }
    return fit;
}

bool allows_node(const schema::Job& job, const schema::Node& node) {
    return node_fits(job, {}, node) != Fit::no;
}

bool needs_distinct_hosts(const schema::Job& job) {
    return std::any_of(job.constraints().begin(), job.constraints().end(),
                       [](const auto& one) { return one.operand() == "distinct_hosts"; });
}

bool is_meant_to_fail(const schema::Job& job) {
    return std::ranges::any_of(job.task_groups(), [](const schema::TaskGroup& group) {
        return std::ranges::any_of(group.tasks(), [](const schema::Task& task) {
            const std::string_view code = variable_of(task, "SIM_EXIT_CODE");
            return !code.empty() && code != "0";
        });
    });
}

}  // namespace drover::sim
