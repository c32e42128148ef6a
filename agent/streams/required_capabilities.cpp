#include "agent/streams/required_capabilities.hpp"

#include "drivers/shared/isolation/isolation.hpp"
#include "engine/schema/allocation.pb.h"

namespace drover::agent {

const char* required_capability(const FileRequest& request) {
    if (request.wanted == FileRequest::Wanted::output) return "read-logs";
    return request.wanted == FileRequest::Wanted::kept ? migration_capability : "read-fs";
}

const char* required_capability(const TaskRequest& operation) {
    switch (operation.kind) {
        case TaskRequest::Kind::restart:
        case TaskRequest::Kind::signal:
            return "alloc-lifecycle";
        case TaskRequest::Kind::change_hours:
            return "pause-allocation";
        case TaskRequest::Kind::search_log:
            return "read-logs";
        case TaskRequest::Kind::allocation_usage:
        case TaskRequest::Kind::tell_hours:
        case TaskRequest::Kind::tell_checks:
        case TaskRequest::Kind::measure_allocation:
            return "read-job";
        case TaskRequest::Kind::collect_allocation:
            return "gc-allocation";
        case TaskRequest::Kind::node_usage:
        case TaskRequest::Kind::measure_node:
        case TaskRequest::Kind::tell_identity:
            return "node:read";
        case TaskRequest::Kind::collect_node:
        case TaskRequest::Kind::renew_identity:
        case TaskRequest::Kind::abandon_cluster:
            return "node:write";
    }
    return "management";
}

bool is_about_node(const TaskRequest& operation) {
    return operation.kind == TaskRequest::Kind::measure_node ||
           operation.kind == TaskRequest::Kind::node_usage ||
           operation.kind == TaskRequest::Kind::collect_node ||
           operation.kind == TaskRequest::Kind::tell_identity ||
           operation.kind == TaskRequest::Kind::renew_identity ||
           operation.kind == TaskRequest::Kind::abandon_cluster;
}

const schema::Task* task_in(const schema::Allocation& allocation, const std::string& name) {
    for (const auto& group : allocation.job().task_groups()) {
        if (group.name() != allocation.task_group()) continue;
        for (const auto& task : group.tasks()) {
            if (task.name() == name) return &task;
        }
    }
    return nullptr;
}

// A driver that is not listed here is assumed to have no file isolation.
bool sees_node(const schema::Allocation& allocation, const std::string& task, bool runs_here) {
    const schema::Task* const found = task_in(allocation, task);
    if (found == nullptr) return true;
    const std::string& driver = found->driver();
    if (driver == "java") return runs_here && !drivers::can_isolate();
    return driver != "exec" && driver != "docker" && driver != "podman" && driver != "qemu";
}

}  // namespace drover::agent
