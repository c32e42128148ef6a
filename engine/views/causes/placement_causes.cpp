#include "engine/views/causes/placement_causes.hpp"

#include <algorithm>
#include <array>
#include <map>

#include "engine/base/quoted.hpp"
#include "engine/base/strings.hpp"
#include "engine/scheduler/feasible/group_shape.hpp"
#include "engine/scheduler/feasible/volume_binding.hpp"
#include "engine/schema/node.pb.h"
#include "engine/schema/objects/disk_problem.hpp"
#include "engine/schema/objects/node_attributes.hpp"
#include "engine/schema/objects/statuses.hpp"
#include "engine/views/causes/words.hpp"
#include "engine/views/waits/quota_shortage.hpp"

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
        const state::Usage used = amounts >= Amounts::free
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
               (amounts >= Amounts::free ? "freest" : "largest") + " node has " +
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

// Returns a few of the distinct texts that `text_of` gives for the nodes that are up.
std::string node_sample(const state::StateView& view, const auto& text_of) {
    constexpr std::size_t shown_max = 5;
    std::set<std::string> texts;
    for (const state::NodeFacts& facts : view.node_facts().all()) {
        if (status_of(*facts.node) != schema::NodeStatus::ready) continue;
        std::string text = text_of(*facts.node);
        if (text.empty() || texts.contains(text)) continue;
        if (texts.size() == shown_max) return listed(texts) + " and more";
        texts.insert(std::move(text));
    }
    return listed(texts);
}

// `rule` is the text of a constraint, which begins with its attribute.
std::string values_text(const state::StateView& view, const schema::Job& job,
                        const std::string& rule) {
    if (!rule.starts_with("${")) return {};
    const std::string target = rule.substr(0, rule.find('}') + 1);
    const std::string values = node_sample(view, [&](const schema::Node& node) {
        const auto value = scheduler::resolve_target(target, node);
        return value && scheduler::in_reach(job, node) ? drover::quoted(*value) : "";
    });
    if (const auto at = target.find(".platform."); values.empty() && at != std::string::npos)
        return "; no node has this attribute: " +
               schema::platform_remedy(split<std::string>(target.substr(at), '.').at(2));
    if (target.starts_with("${attr.consul.") && target.ends_with(".grpc}"))
        return "; a Connect proxy needs a Consul agent with ports.grpc";
    return values.empty() ? "; no node has this attribute" : "; the nodes have " + values;
}

std::string host_volumes_text(const schema::TaskGroup& group, const std::string& nodes) {
    std::set<std::string_view> sources;
    for (const schema::VolumeRequest& volume : group.volumes()) {
        if (volume.type() != "csi") sources.insert(volume.source());
    }
    return "needs " +
           (sources.size() == 1 ? "the host volume " + listed(sources) + ", which"
                                : "the host volumes " + listed(sources) + ", and one") +
           " is missing or not usable on " + nodes;
}

std::string constraint_text(const schema::TaskGroup& group, const schema::AllocMetric& metrics) {
    const schema::IntPair& rule = most_frequent(metrics.constraint_filtered());
    const std::string nodes =
        std::to_string(rule.value()) + " of " + counted(metrics.nodes_evaluated(), "node");
    if (rule.key().starts_with("CSI ")) return "is ruled out on " + nodes + ": " + rule.key();
    if (rule.key() == scheduler::missing_host_volumes) return host_volumes_text(group, nodes);
    if (rule.key() != "missing drivers") return "is ruled out on " + nodes + " by " + rule.key();
    std::set<std::string_view> drivers;
    for (const schema::Task& task : group.tasks()) drivers.insert(task.driver());
    return "needs " +
           (drivers.size() == 1 ? "the driver " + listed(drivers) + ", which"
                                : "the drivers " + listed(drivers) + ", and one") +
           " is missing on " + nodes;
}

}  // namespace

std::string no_node_text(const state::StateView& view, const schema::Job& job, Amounts amounts) {
    const std::string datacenters = listed(job.datacenters());
    std::string text = "no ready node is in the pool " + job.node_pool() +
                       (datacenters == "*" ? "" : " and the datacenters " + datacenters);
    if (amounts != Amounts::nodes) return text;
    const std::string full = node_sample(view, [&](const schema::Node& node) {
        return scheduler::in_reach(job, node) && !schema::disk_problem(node).empty() ? node.name()
                                                                                     : "";
    });
    if (!full.empty()) return text + "; the disk is full on " + full;
    const std::string others = node_sample(view, [&](const schema::Node& node) {
        if (scheduler::in_reach(job, node)) return std::string{};
        return node.datacenter() +
               (scheduler::in_pool(job, node) ? "" : " of the pool " + node.node_pool());
    });
    return others.empty() ? text : text + "; there are nodes in " + others;
}

std::string placement_text(const state::StateView& view, const state::JobPtr& job,
                           const schema::TaskGroup& group, const schema::AllocMetric* metrics,
                           Amounts amounts) {
    if (metrics != nullptr && !metrics->quota_exhausted().empty()) {
        const std::int64_t missing = metrics->coalesced_failures() + 1;
        if (auto text = QuotaShortages{view}.text_of(job, group, missing)) return std::move(*text);
        // Several groups or jobs compete for the room, or the scheduler has yet to use it.
        const auto* const quota = state::quota_of(view.tables(), job->namespace_());
        return quota != nullptr ? "waits for its turn in the quota " + quota->name()
                                : "waits for the scheduler";
    }
    const bool is_exhausted = metrics == nullptr || !metrics->dimension_exhausted().empty();
    if (is_exhausted && amounts != Amounts::none) {
        std::string shortage = shortage_text(view, scheduler::shape_of(job, group, {}), amounts);
        if (!shortage.empty()) return shortage;
    }
    if (metrics == nullptr) return "waits for a node that it fits on";
    if (is_exhausted) return exhaustion_text(group, most_frequent(metrics->dimension_exhausted()));
    if (metrics->constraint_filtered().empty()) return no_node_text(view, *job, amounts);
    const std::string& rule = most_frequent(metrics->constraint_filtered()).key();
    return constraint_text(group, *metrics) +
           (amounts != Amounts::nodes ? "" : values_text(view, *job, rule));
}

}  // namespace drover::views
