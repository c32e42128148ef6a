// See quotas.hpp.
#include "sim/model/placement/quotas.hpp"

#include <algorithm>

#include "sim/model/placement/resources.hpp"

namespace drover::sim::model {
namespace {

bool covers(const Allowance& allowance, const schema::Job& job) {
    const std::string& pool = allowance.limit.node_pool();
    return std::ranges::count(allowance.namespaces, job.namespace_()) != 0 &&
           (pool.empty() || job.node_pool() == pool || job.node_pool() == "all");
}

// Only the grant still tells the speed of a purged node's cores.
Shared<schema::Node> node_of(const Fleet& fleet, const Instance& one) {
    if (const Host* const host = fleet.host_of(one)) return host->node;
    const auto node = std::make_shared<schema::Node>();
    auto& topology = *node->mutable_node_resources()->mutable_processors()->mutable_topology();
    for (const auto& task : one->allocated_resources().tasks()) {
        if (const int cores = task.cpu().reserved_cores_size(); cores > 0)
            topology.add_cores()->set_base_speed(
                static_cast<std::uint32_t>(task.cpu().cpu_shares() / cores));
    }
    return node;
}

std::array<std::int64_t, 2> use_with(const Allowance& allowance, Shared<schema::Node> node,
                                     const schema::TaskGroup& group, int sign) {
    Host empty;
    empty.node = std::move(node);
    const Amounts one = load_with(empty, group);
    return {allowance.used[0] + sign * one.cpu, allowance.used[1] + sign * one.memory};
}

}  // namespace

void charge(Fleet& fleet, const Instance& one, int sign) {
    for (Allowance& allowance : fleet.allowances) {
        if (covers(allowance, *one.job))
            allowance.used = use_with(allowance, node_of(fleet, one), one.group(), sign);
    }
}

bool may_reach(const Allowance& allowance, const std::array<std::int64_t, 2>& use) {
    const auto allows = [&](std::int64_t limit, std::size_t i) {
        return limit == 0 || use.at(i) <= limit || use.at(i) <= allowance.stored.at(i);
    };
    return allows(allowance.limit.cpu(), 0) && allows(allowance.limit.memory_mb(), 1);
}

Fit quota_fits(const Fleet& fleet, const Host& host, const Ask& ask) {
    Fit fit;
    for (const Allowance& allowance : fleet.allowances) {
        if (!covers(allowance, ask.job)) continue;
        fit.need(may_reach(allowance, use_with(allowance, host.node, ask.group, +1)), "quota");
        const schema::QuotaResources& limit = allowance.limit;
        if (limit.cores() != 0 || limit.memory_max_mb() != 0 || limit.secrets_mb() != 0 ||
            !limit.devices().empty())
            fit.limit(Fit::unknown, "quota");
    }
    return fit;
}

}  // namespace drover::sim::model
