// See ../consumption.hpp.
#include <algorithm>

#include "engine/schema/objects/host_volumes.hpp"
#include "engine/state/consumption.hpp"
#include "engine/state/quotas/claims.hpp"
#include "engine/state/rows.hpp"
#include "engine/state/rules/group_index.hpp"

namespace drover::state {
namespace {

Consumption sums_of(const Usage& usage) {
    Consumption sum;
    sum.amounts[Consumption::cpu] = usage.cpu_mhz;
    sum.amounts[Consumption::memory] = usage.memory_mb;
    sum.amounts[Consumption::memory_max] = usage.memory_max_mb;
    return sum;
}

bool asks_more_than_sums(const schema::Task& task) {
    const schema::Resources& asked = task.resources();
    return asked.cores() > 0 || asked.secrets_mb() > 0 || !asked.devices().empty() ||
           asked.memory_max_mb() < 0;
}

// Plugins report the sizes of their volumes, so a sum may be absurd. It must still be reversible.
std::int64_t wrapping_sum(std::int64_t sum, std::int64_t amount, std::int64_t times) {
    return static_cast<std::int64_t>(static_cast<std::uint64_t>(sum) +
                                     static_cast<std::uint64_t>(amount) *
                                         static_cast<std::uint64_t>(times));
}

}  // namespace

void Consumption::add(const Consumption& other, std::int64_t times) {
    for (std::size_t i = 0; i < amounts.size(); ++i)
        amounts[i] = wrapping_sum(amounts[i], other.amounts[i], times);
    for (const auto& [name, count] : other.devices) {
        devices[name] += count * times;
        if (devices[name] == 0) devices.erase(name);
    }
}

Consumption consumption_of(const JobPtr& job, std::string_view group,
                           const schema::AllocatedResources& resources) {
    Consumption sum = sums_of(usage_of(resources));
    for (const schema::AllocatedTaskResources& task : resources.tasks()) {
        if (task.memory().memory_max_mb() < 0)
            sum.amounts[Consumption::memory_max] = unlimited_memory_mb;
        sum.amounts[Consumption::cores] += task.cpu().reserved_cores_size();
        for (const schema::AllocatedDeviceResource& one : task.devices()) {
            if (!one.device_ids().empty())
                sum.devices[one.vendor() + "/" + one.type() + "/" + one.name()] +=
                    one.device_ids_size();
        }
    }
    if (const schema::TaskGroup* const spec = indexed_group(job, group)) {
        for (const schema::Task& task : spec->tasks())
            sum.amounts[Consumption::secrets] += std::max(task.resources().secrets_mb(), 0);
    }
    return sum;
}

Consumption consumption_of(const AllocationRow& row) {
    return row.terminal() ? Consumption{} : size_of(row);
}

Consumption size_of(const AllocationRow& row) {
    const schema::TaskGroup* const group = indexed_group(row.job, row.body.task_group());
    if (group == nullptr || std::ranges::none_of(group->tasks(), asks_more_than_sums))
        return sums_of(row.usage);
    return consumption_of(row.job, group->name(), row.body.allocated_resources());
}

Consumption consumption_of(const schema::Variable& variable) {
    Consumption sum;
    sum.amounts[Consumption::variables] = std::ssize(variable.sealed());
    return sum;
}

Consumption consumption_of(const schema::HostVolume& volume) {
    Consumption sum;
    if (schema::has_failed(volume)) return sum;
    const schema::HostVolume requested = schema::as_requested(volume);
    // Until its plugin has answered, a volume may still get the largest size that it has asked for.
    sum.amounts[Consumption::host_volumes] =
        std::max({schema::reserved_bytes(volume), schema::reserved_bytes(requested),
                  volume.operation().is_done() ? 0 : requested.requested_capacity_max_bytes()});
    return sum;
}

ConsumerKey consumer_of(const AllocationRow& row) {
    return {row.job->namespace_(), row.job->node_pool()};
}
ConsumerKey consumer_of(const schema::Variable& variable) { return {variable.namespace_(), ""}; }
ConsumerKey consumer_of(const schema::HostVolume& volume) {
    return {volume.namespace_(), volume.node_pool()};
}

}  // namespace drover::state
