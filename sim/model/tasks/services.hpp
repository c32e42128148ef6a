// Which services of an allocation are registered, and which of its checks run.
#pragma once

#include "sim/model/tasks/history.hpp"

namespace drover::sim::task_model {

struct ProbeRequest {
    const std::string &id, &owner, &service;
    const schema::ServiceCheck& check;
    std::uint64_t number{};
    bool asks_consul{};
    const std::string& address;
    int port{};
};

[[nodiscard]] std::vector<Check> checks_of(const schema::TaskGroup& group);
[[nodiscard]] inline bool is_subject(const Check& check, const Task& task) {
    return check.subject.empty() || check.subject == task.name();
}
// Whether the service and its checks use the node's address. Another address may not exist.
[[nodiscard]] bool has_host_address(const schema::Service& service);
// Whether the services of the task, or of the group if `owner` is empty, may be registered.
[[nodiscard]] bool may_be_registered(const Allocation& allocation, const std::string& owner,
                                     Instant now);

// Starts and stops the checks after the tasks have changed.
void follow_tasks(Allocation& allocation, const StepContext& context);
void judge_probe(Allocation& allocation, const ProbeRequest& probe, StepContext& context);
void probe_ended(Allocation& allocation, const std::string& id, std::uint64_t number, Probe result,
                 const StepContext& context);
// `sent` is the service as Consul gets it.
void judge_consul_service(const Allocation& allocation, const std::string& owner,
                          const schema::Service& sent, const std::string& address, int port,
                          StepContext& context);
void judge_registrations(const Allocation& allocation, const schema::ServiceReport& report,
                         StepContext& context);

}  // namespace drover::sim::task_model
