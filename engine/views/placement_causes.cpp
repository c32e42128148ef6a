// See placement_causes.hpp.
#include "engine/views/placement_causes.hpp"

#include <algorithm>
#include <array>
#include <map>

#include "engine/scheduler/feasible/group_shape.hpp"
#include "engine/schema/node.pb.h"
#include "engine/views/words.hpp"

namespace drover::views {
namespace {

struct Dimension {
    std::string_view key, noun;  // the key is that of AllocMetric.dimension_exhausted
    std::int64_t state::Usage::* used;
    std::int64_t state::Capacity::* total;

    [[nodiscard]] std::string text(std::int64_t amount, bool exact = false) const {
        if (key == "cpu") return std::to_string(amount) + " MHz";
        return exact ? std::to_string(amount) + " MiB" : mib_text(amount);
    }
};

constexpr std::array dimensions{
    Dimension{"memory", "memory", &state::Usage::memory_mb, &state::Capacity::memory_mb},
    Dimension{"cpu", "CPU", &state::Usage::cpu_mhz, &state::Capacity::cpu_mhz},
    Dimension{"disk", "disk", &state::Usage::disk_mb, &state::Capacity::disk_mb}};

// Returns the largest amount of each dimension among the nodes that satisfy the group's
// constraints.
std::optional<state::Capacity> largest_amounts(const state::StateView& view,
                                               const scheduler::GroupShape& shape,
                                               Amounts amounts) {
    std::optional<state::Capacity> largest;
    std::map<std::uint64_t, bool> feasible_classes;
    for (const state::NodeFacts& facts : view.node_facts().all()) {
        if (!facts.ready) continue;
        const auto [feasible, is_new] = feasible_classes.try_emplace(facts.class_key);
        if (is_new || facts.class_key == 0)
            feasible->second = scheduler::in_reach(*shape.job, *facts.node) &&
                               scheduler::class_objection(shape, *facts.node).empty();
        if (!feasible->second || !scheduler::node_objection(shape, *facts.node).empty()) continue;
        const state::Usage used = amounts == Amounts::free
                                      ? view.usage(state::to_uuid(facts.node->id()))
                                      : state::Usage{};
        state::Capacity& most = largest ? *largest : largest.emplace();
        for (const Dimension& one : dimensions)
            most.*one.total = std::max(most.*one.total, facts.capacity.*one.total - used.*one.used);
    }
    return largest;
}

std::string shortage_text(const state::StateView& view, const scheduler::GroupShape& shape,
                          Amounts amounts) {
    const auto largest = largest_amounts(view, shape, amounts);
    if (!largest) return {};
    for (const Dimension& one : dimensions) {
        const std::int64_t needed = shape.ask.*one.used;
        const std::int64_t most = (*largest).*one.total;
        if (needed <= most) continue;
        const bool exact = one.text(needed) == one.text(most);
        return "needs " + one.text(needed, exact) + " of " + std::string{one.noun} + "; the " +
               (amounts == Amounts::free ? "freest" : "largest") + " node has " +
               one.text(most, exact);
    }
    return {};
}

const schema::IntPair& most_frequent(
    const google::protobuf::RepeatedPtrField<schema::IntPair>& counts) {
    return *std::max_element(counts.begin(), counts.end(),
                             [](const auto& a, const auto& b) { return a.value() < b.value(); });
}

std::string exhaustion_text(const schema::TaskGroup& group, const schema::IntPair& exhausted) {
    const std::string nodes = counted(exhausted.value(), "node");
    const auto* const one = std::ranges::find(dimensions, exhausted.key(), &Dimension::key);
    if (one == dimensions.end()) return "does not fit on " + nodes + ": " + exhausted.key();
    return "needs " + one->text(scheduler::ask_of(group).*one->used) + " of " +
           std::string{one->noun} + ", which is not free on " + nodes;
}

std::string constraint_text(const schema::TaskGroup& group, const schema::AllocMetric& metrics) {
    const schema::IntPair& rule = most_frequent(metrics.constraint_filtered());
    const std::string nodes =
        std::to_string(rule.value()) + " of " + counted(metrics.nodes_evaluated(), "node");
    if (rule.key().starts_with("CSI ")) return "is ruled out on " + nodes + ": " + rule.key();
    if (rule.key() != "missing drivers") return "is ruled out on " + nodes + " by " + rule.key();
    std::set<std::string_view> drivers;
    for (const schema::Task& task : group.tasks()) drivers.insert(task.driver());
    return "needs " +
           (drivers.size() == 1 ? "the driver " + listed(drivers) + ", which"
                                : "the drivers " + listed(drivers) + ", and one") +
           " is missing on " + nodes;
}

}  // namespace

std::string no_node_text(const schema::Job& job) {
    const std::string datacenters = listed(job.datacenters());
    return "no ready node is in the pool " + job.node_pool() +
           (datacenters == "*" ? "" : " and the datacenters " + datacenters);
}

std::string placement_text(const state::StateView& view, const state::JobPtr& job,
                           const schema::TaskGroup& group, const schema::AllocMetric* metrics,
                           Amounts amounts) {
    const bool is_exhausted = metrics == nullptr || !metrics->dimension_exhausted().empty();
    if (is_exhausted && amounts != Amounts::none) {
        std::string shortage = shortage_text(view, scheduler::shape_of(job, group, {}), amounts);
        if (!shortage.empty()) return shortage;
    }
    if (metrics == nullptr) return "waits for a node that it fits on";
    if (is_exhausted) return exhaustion_text(group, most_frequent(metrics->dimension_exhausted()));
    return metrics->constraint_filtered().empty() ? no_node_text(*job)
                                                  : constraint_text(group, *metrics);
}

}  // namespace drover::views
