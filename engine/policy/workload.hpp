// The permissions of a workload identity: the policies attached to the workload, and implicit
// access to its own variables. Names are compared whole, never by prefix. See nomad-semantics 6.2.
#pragma once

#include <string>
#include <string_view>

#include "engine/base/result.hpp"

namespace drover::acl {

// The task that makes a request. For a dispatched or periodic job, `job` is the parent job.
struct Workload {
    std::string namespace_;
    std::string job;
    std::string group;
    std::string task;
};

// The workloads that a policy is attached to (`JobACL`): a namespace, job, group or task. An empty
// field matches everything; the fields below it must then be empty too.
struct Attachment {
    std::string namespace_;
    std::string job;
    std::string group;
    std::string task;
};

// Rejects an attachment that names a task, group or job without its enclosing level.
[[nodiscard]] Result<void> check_attachment(const Attachment& attachment);

// An attachment matches no workload if it has no namespace or fails check_attachment().
[[nodiscard]] bool is_attached(const Attachment& attachment, const Workload& workload);

// Whether the workload may list and read the variable without any policy.
[[nodiscard]] bool is_own_variable(const Workload& workload, std::string_view namespace_,
                                   std::string_view path);

}  // namespace drover::acl
