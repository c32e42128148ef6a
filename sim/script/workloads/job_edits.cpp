#include "sim/script/workloads/job_edits.hpp"

#include <algorithm>
#include <map>

#include "engine/schema/job.pb.h"
#include "engine/schema/network.pb.h"
#include "engine/schema/pairs.hpp"
#include "engine/schema/request.pb.h"
#include "engine/schema/task.pb.h"
#include "engine/schema/value.pb.h"

namespace drover::sim {
namespace {

void edit_task(schema::Task& task, const std::string& attribute, std::int32_t times) {
    schema::Resources& resources = *task.mutable_resources();
    const std::string text = "edit-" + std::to_string(times);
    if (attribute == "cpu" && resources.cores() > 0) resources.set_cores(resources.cores() + times);
    if (attribute == "cpu" && resources.cores() == 0)
        resources.set_cpu(std::max(resources.cpu(), 100) + 100 * times);
    if (attribute == "memory") resources.set_memory_mb(std::max(resources.memory_mb(), 64) + times);
    if (attribute == "user") task.set_user(text);
    if (attribute == "artifact")
        task.add_artifacts()->set_getter_source("https://example.com/" + text);
    if (attribute == "logs") task.mutable_log_config()->set_max_files(1 + times % 5);
    if (attribute == "action") {
        schema::Action& action = *task.add_actions();
        action.set_name(text);
        action.set_command(text);
    }
}

void edit_group(schema::TaskGroup& group, const std::string& attribute, std::int32_t times) {
    const std::string text = "edit" + std::to_string(times);
    if (attribute == "disk")
        group.mutable_ephemeral_disk()->set_size_mb(
            std::max(group.ephemeral_disk().size_mb(), 300) + times);
    if (attribute == "port")
        (group.networks().empty() ? group.add_networks() : group.mutable_networks(0))
            ->add_dynamic_ports()
            ->set_label(text);
    if (attribute == "meta") {
        schema::add_pair(*group.mutable_meta(), "zone", text);
    }
    if (attribute == "constraint") {
        schema::Constraint& constraint = *group.add_constraints();
        constraint.set_l_target("${node.unique.name}");
        constraint.set_operand("!=");
        constraint.set_r_target("node-" + std::to_string(times));
    }
    edit_task(*group.mutable_tasks()->rbegin(), attribute, times);
}

}  // namespace

server::RequestPtr edited(server::RequestPtr registration,
                          const std::map<std::string, std::int32_t>& edits) {
    if (edits.empty()) return registration;
    auto request = std::make_shared<schema::Request>(*registration);
    schema::Job& job = *request->mutable_register_job()->mutable_job();
    for (const auto& [attribute, times] : edits)
        edit_group(*job.mutable_task_groups(0), attribute, times);
    return request;
}

}  // namespace drover::sim
