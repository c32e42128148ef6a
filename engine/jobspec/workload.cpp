// Limits the products of a job's fields: the data that the scheduler copies for each allocation,
// group and task. Sizes are estimated from the job alone. See bounds.hpp.
#include <algorithm>

#include "engine/base/quoted.hpp"
#include "engine/base/saturating.hpp"
#include "engine/jobspec/bounds.hpp"
#include "engine/schema/job.pb.h"
#include "engine/schema/objects/statuses.hpp"
#include "engine/schema/objects/work_budget.hpp"

namespace drover::jobspec {
namespace {

constexpr std::int64_t canaries_max = 10'000;

// The memory that a task, port, device or rule uses in addition to its strings.
constexpr std::int64_t bytes_per_part = 128;
constexpr std::int64_t bytes_per_group = 1024;

std::int64_t bytes_of(const std::string& text) { return static_cast<std::int64_t>(text.size()); }
std::int64_t bytes_of(const google::protobuf::Message& part) {
    return static_cast<std::int64_t>(part.ByteSizeLong());
}

template <class Parts>
std::int64_t bytes_of_all(const Parts& parts, std::int64_t each) {
    std::int64_t bytes = 0;
    for (const auto& part : parts) bytes += each + bytes_of(part);
    return bytes;
}

// Blocks with one source share the options of one of them. A claim repeats the options, and each
// change of a claim copies all claims of its node.
std::int64_t claim_bytes(const schema::TaskGroup& group) {
    constexpr std::int64_t copies = 4;
    std::int64_t largest = 0;
    for (const schema::VolumeRequest& volume : group.volumes())
        largest = std::max(largest, schema::unshared_bytes(volume.mount_options()));
    return copies * largest * group.volumes_size();
}

// The servers store an instance of each of these services for each allocation.
template <class Services>
std::int64_t service_bytes(const Services& services) {
    std::int64_t bytes = 0;
    for (const schema::Service& service : services) {
        if (service.provider() != "nomad") continue;
        bytes += bytes_per_part + 2 * bytes_of(service.name()) + bytes_of(service.address()) +
                 std::max(bytes_of_all(service.tags(), 2), bytes_of_all(service.canary_tags(), 2));
    }
    return bytes;
}

// An allocation's metrics quote the constraints that excluded nodes. The longest constraint serves
// as the estimate.
template <class Constraints>
std::int64_t longest_of(const Constraints& constraints) {
    std::int64_t longest = 0;
    for (const auto& one : constraints) longest = std::max(longest, bytes_of(one));
    return longest;
}

std::int64_t allocation_bytes(const schema::TaskGroup& group) {
    std::int64_t bytes =
        schema::unshared_bytes(group) + claim_bytes(group) + service_bytes(group.services());
    std::int64_t constraint = longest_of(group.constraints());
    for (const schema::Task& task : group.tasks()) {
        bytes += service_bytes(task.services());
        constraint = std::max(constraint, longest_of(task.constraints()));
    }
    return bytes + constraint;
}

Result<void> check_allocations(const schema::Job& job, std::int64_t nodes,
                               schema::WorkBudget& budget) {
    const bool on_every_node =
        type_of(job).is_any_of(schema::JobType::system, schema::JobType::sysbatch);
    const std::int64_t of_job = bytes_of(job.id()) + bytes_of(job.name()) +
                                bytes_of(job.namespace_()) + bytes_of(job.node_pool()) +
                                bytes_of_all(job.datacenters(), 8) + longest_of(job.constraints());
    std::int64_t canaries = 0, allocations = 0, bytes = 0;
    for (const schema::TaskGroup& group : job.task_groups()) {
        if (group.count() <= 0) continue;
        // In a system job, `canary` is a percentage and adds no allocations.
        const std::int64_t own_canaries = on_every_node ? 0 : std::max(group.update().canary(), 0);
        const std::int64_t count = group.count() * (on_every_node ? nodes : 1) + own_canaries;
        canaries += own_canaries;
        allocations = saturating_add(allocations, count);
        bytes = saturating_add(bytes, saturating_mul(count, of_job + allocation_bytes(group)));
    }
    if (canaries > canaries_max) {
        return fail(Errc::invalid_argument, "update.canary is " + std::to_string(canaries) +
                                                " in all groups together, and the limit is " +
                                                std::to_string(canaries_max) +
                                                "; ask for fewer canaries");
    }
    return budget.spend_bytes(
        bytes, "the " + std::to_string(allocations) + " allocations of the job",
        "lower the count, or shorten the id, names, ports, volumes and tags that each repeats");
}

Result<void> check_inherited(const schema::Job& job, schema::WorkBudget& budget) {
    constexpr std::int64_t bytes_per_pair = 64;
    std::int64_t rules = bytes_per_group + bytes_of_all(job.constraints(), bytes_per_part) +
                         bytes_of_all(job.affinities(), bytes_per_part) +
                         bytes_of_all(job.spreads(), bytes_per_part);
    for (const schema::Spread& spread : job.spreads()) {
        rules += bytes_per_pair * spread.spread_target_size();
    }
    const std::int64_t meta = bytes_of_all(job.meta(), bytes_per_pair);
    std::int64_t bytes = 0;
    for (const schema::TaskGroup& group : job.task_groups()) {
        const std::int64_t per_task = meta + bytes_of_all(group.meta(), bytes_per_pair);
        bytes = saturating_add(bytes, rules + per_task * group.tasks_size());
    }
    return budget.spend_bytes(bytes,
                              "the constraints, affinities, spreads and meta that the " +
                                  std::to_string(job.task_groups_size()) +
                                  " groups and their tasks inherit",
                              "split the job, or move them to the groups and tasks that need them");
}

// Each group compiles the job's own patterns again.
Result<void> check_patterns(const schema::Job& job, schema::WorkBudget& budget) {
    Result<void> spent = budget.spend_on_patterns(job);
    const auto repeat = [&](const auto& condition) {
        if (spent)
            spent = budget.spend_on_patterns(condition, std::max(job.task_groups_size() - 1, 0));
    };
    std::ranges::for_each(job.constraints(), repeat);
    std::ranges::for_each(job.affinities(), repeat);
    return spent;
}

std::int64_t port_bytes(const google::protobuf::RepeatedPtrField<schema::NetworkResource>& networks,
                        std::int64_t prefix_bytes) {
    std::int64_t bytes = 0;
    for (const schema::NetworkResource& network : networks) {
        bytes += bytes_of_all(network.reserved_ports(), bytes_per_part + prefix_bytes) +
                 bytes_of_all(network.dynamic_ports(), bytes_per_part + prefix_bytes);
    }
    return bytes;
}

// Estimates the variables that each task gets of its group.
std::int64_t environment_bytes(const schema::TaskGroup& group) {
    constexpr std::int64_t of_group_port = 10, of_task_port = 3, of_upstream = 6, of_meta = 2;
    std::int64_t bytes = of_group_port * port_bytes(group.networks(), 0) +
                         of_meta * bytes_of_all(group.meta(), bytes_per_part);
    for (const schema::Task& task : group.tasks())
        bytes += of_task_port * port_bytes(task.resources().networks(), bytes_of(task.name()));
    for (const schema::Service& service : group.services()) {
        for (const auto& upstream : service.connect().sidecar_service().proxy().upstreams())
            bytes += of_upstream * (bytes_per_part + bytes_of(upstream.destination_name()));
    }
    return bytes;
}

}  // namespace

Result<void> check_environments(const schema::Job& job) {
    constexpr std::int64_t bytes_max = std::int64_t{160} << 20;
    const std::int64_t of_job = 2 * bytes_of_all(job.meta(), bytes_per_part);
    for (const schema::TaskGroup& group : job.task_groups()) {
        const std::int64_t bytes = (of_job + environment_bytes(group)) * group.tasks_size();
        if (bytes <= bytes_max) continue;
        return fail(Errc::invalid_argument,
                    "group " + quoted(group.name()) +
                        ": the variables for ports, upstreams and meta that each of its " +
                        std::to_string(group.tasks_size()) + " tasks gets take " +
                        std::to_string(bytes) + " bytes, and the limit is " +
                        std::to_string(bytes_max) + "; split the group");
    }
    return {};
}

Result<void> check_workload(const schema::Job& job, std::uint64_t nodes) {
    schema::WorkBudget budget{*schema::Job::descriptor()};
    return check_allocations(job, static_cast<std::int64_t>(nodes), budget)
        .and_then([&] { return check_inherited(job, budget); })
        .and_then([&] { return check_patterns(job, budget); });
}

}  // namespace drover::jobspec
