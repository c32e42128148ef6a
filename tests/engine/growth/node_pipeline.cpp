#include "tests/engine/growth/node_pipeline.hpp"

#include "engine/client/allocation/group_network.hpp"
#include "engine/client/services/service_plan.hpp"
#include "engine/client/task/environment.hpp"
#include "engine/consul_vault/consul_registration.hpp"
#include "engine/state/query/read.hpp"
#include "engine/templates/task_variables.hpp"

namespace drover::growth {
namespace {

void register_services(const client::Config& config, const client::Assignment& assignment,
                       const std::string& owner) {
    for (const auto& instance :
         client::plan_services(config, assignment, owner, nullptr, nullptr).instances)
        static_cast<void>(consul_vault::registration_of(*instance));
}

void start_task(const client::Config& config, const client::Assignment& assignment,
                const std::string& name) {
    const auto environment = client::task_environment(config, assignment, name);
    const auto task = std::make_shared<schema::Task>(*assignment.task(name));
    environment.interpolation.apply(*task);
    if (environment.interpolation.is_exhausted()) return;
    static_cast<void>(
        templates::interpolated_secrets(*task, *config.node, config.region, environment.variables));
    register_services(config, assignment, name);
}

}  // namespace

int start_on_node(const state::StateView& view, const state::AllocationRow& row) {
    const auto allocation = std::make_shared<schema::Allocation>(state::shown(row.body));
    *allocation->mutable_job() = *row.job;
    const client::Assignment assignment = client::Assignment::check(allocation).value();
    client::Config config;
    config.node = view.node(row.node_id);
    config.runs_checks = true;
    static_cast<void>(client::group_network(config, assignment));
    register_services(config, assignment, "");
    for (const std::string& task : assignment.task_names()) start_task(config, assignment, task);
    return assignment.group().tasks_size();
}

}  // namespace drover::growth
