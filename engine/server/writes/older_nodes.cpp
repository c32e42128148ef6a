#include "engine/server/writes/older_nodes.hpp"

#include <algorithm>

#include "engine/cron/time_of_day.hpp"
#include "engine/schema/node.pb.h"
#include "engine/schema/objects/node_attributes.hpp"
#include "engine/state/features.hpp"

namespace drover::server {
namespace {

// Releases before `first` lack something else that the group needs.
void require_release(const state::StateView& view, schema::TaskGroup& group, int first, int minor) {
    constexpr const char* target = "${attr.drover.version}";
    const std::string release = ">= 0." + std::to_string(minor) + ".0";
    const auto is_enough = [&](const schema::Constraint& one) {
        return one.l_target() == target && (minor == 5 || one.r_target() == release);
    };
    const auto is_older = [&](const state::NodePtr& node) {
        return schema::predates(*node, minor) && !schema::predates(*node, first);
    };
    if (std::ranges::any_of(group.constraints(), is_enough)) return;
    if (std::ranges::none_of(view.nodes(), is_older)) return;
    schema::Constraint& constraint = *group.add_constraints();
    constraint.set_l_target(target);
    constraint.set_operand("semver");
    constraint.set_r_target(release);
}

}  // namespace

void avoid_older_nodes(const state::StateView& view, schema::Job& job) {
    const auto ends_daily = [](const schema::Task& task) {
        return cron::is_time_of_day(task.schedule().cron().end());
    };
    for (schema::TaskGroup& group : *job.mutable_task_groups()) {
        // An older agent would start a proxy without its bootstrap file.
        if (view.feature_level() >= state::connect_level &&
            std::ranges::any_of(group.services(), &schema::Service::has_connect))
            require_release(view, group, 3, 5);
        // An older agent would run the task day and night.
        if (std::ranges::any_of(group.tasks(), ends_daily)) require_release(view, group, 0, 6);
    }
}

}  // namespace drover::server
