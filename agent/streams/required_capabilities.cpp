// See required_capabilities.hpp.
#include "agent/streams/required_capabilities.hpp"

#include "drivers/shared/isolation/isolation.hpp"
#include "engine/schema/allocation.pb.h"

namespace drover::agent {

const char* need_for(const FileRequest& request) {
    if (request.wanted == FileRequest::Wanted::output) return "read-logs";
    return request.wanted == FileRequest::Wanted::kept ? need_for_kept_data : "read-fs";
}

const char* need_for(const TaskWish& operation) {
    switch (operation.kind) {
        case TaskWish::Kind::restart:
        case TaskWish::Kind::signal:
            return "alloc-lifecycle";
        case TaskWish::Kind::change_hours:
            return "pause-allocation";
        case TaskWish::Kind::tell_hours:
        case TaskWish::Kind::tell_checks:
        case TaskWish::Kind::measure_allocation:
            return "read-job";
        case TaskWish::Kind::collect_allocation:
            return "gc-allocation";
        case TaskWish::Kind::measure_node:
        case TaskWish::Kind::tell_identity:
            return "node:read";
        case TaskWish::Kind::collect_node:
        case TaskWish::Kind::renew_identity:
        case TaskWish::Kind::abandon_cluster:
            return "node:write";
    }
    return "management";
}

bool is_about_node(const TaskWish& operation) {
    return operation.kind == TaskWish::Kind::measure_node ||
           operation.kind == TaskWish::Kind::collect_node ||
           operation.kind == TaskWish::Kind::tell_identity ||
           operation.kind == TaskWish::Kind::renew_identity ||
           operation.kind == TaskWish::Kind::abandon_cluster;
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
