#include "sim/world/failing_jobs.hpp"

#include <algorithm>

#include "sim/scenario/task_environment.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

bool has_check_restart(const schema::Service& service) {
    return std::ranges::any_of(service.checks(), [](const schema::ServiceCheck& check) {
        return check.check_restart().limit() > 0;
    });
}

bool restarts_on_failed_checks(const schema::TaskGroup& group) {
    return std::ranges::any_of(group.services(), has_check_restart) ||
           std::ranges::any_of(group.tasks(), [](const schema::Task& task) {
               return std::ranges::any_of(task.services(), has_check_restart);
           });
}

bool hangs(const schema::Task& task) {
    return !task.has_lifecycle() && !variable_of(task, "SIM_HANGS_AFTER_NS").empty();
}

}  // namespace

bool keeps_failing(const World& world, const schema::Job& job) {
    return is_meant_to_fail(job) ||
           std::ranges::any_of(job.task_groups(), [&](const schema::TaskGroup& group) {
               const auto is_broken = [&](const NodeProcess& node) {
                   return node.driver.has_broken_templates(job.id());
               };
               return restarts_on_failed_checks(group) &&
                      (std::ranges::any_of(group.tasks(), hangs) ||
                       std::ranges::any_of(world.nodes, is_broken));
           });
}

}  // namespace drover::sim
