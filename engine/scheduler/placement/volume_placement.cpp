#include "engine/scheduler/placement/volume_placement.hpp"

#include <algorithm>
#include <map>
#include <tuple>

#include "engine/base/quoted.hpp"
#include "engine/scheduler/feasible/constraint.hpp"
#include "engine/scheduler/placement/namespace_rules.hpp"
#include "engine/schema/node.pb.h"
#include "engine/schema/objects/host_volumes.hpp"
#include "engine/schema/objects/node_attributes.hpp"
#include "engine/schema/objects/statuses.hpp"
#include "engine/state/rules/host_volumes.hpp"

namespace drover::scheduler {
namespace {

constexpr std::size_t volume_candidates_max = 64;

// An operator who names a node may also use an ineligible one, and a plugin that it has not
// fingerprinted yet.
std::string objection_to_volume(const state::NodeFacts& facts, const schema::HostVolume& volume,
                                const std::vector<Condition>& conditions) {
    const schema::Node& node = *facts.node;
    const bool is_named = !volume.node_id().empty();
    if (status_of(node) != schema::NodeStatus::ready) return "the status is " + node.status();
    if (!is_named && !facts.ready) return "scheduling is disabled";
    if (!volume.node_pool().empty() && volume.node_pool() != "all" &&
        volume.node_pool() != node.node_pool())
        return "the pool is not " + drover::quoted(volume.node_pool());
    if (!schema::supports_dynamic_volumes(node))
        return "the agent needs an upgrade to release 0.4.0";
    if (!is_named &&
        schema::attribute_of(node, schema::volume_plugin_attribute(volume.plugin_id())).empty())
        return "the plugin " + drover::quoted(volume.plugin_id()) + " is missing";
    for (const Condition& condition : conditions) {
        if (!condition.holds(node))
            return "the constraint " + drover::quoted(condition.text()) + " fails";
    }
    return {};
}

bool allows_node(const schema::NamespaceNodePools& rules, const schema::Node& node) {
    return allows_pool(rules, node.node_pool()) ||
           allows_pool(rules, std::string{state::all_nodes});
}

}  // namespace

Result<std::vector<std::string>> nodes_for_volume(const state::StateView& view,
                                                  const schema::HostVolume& volume) {
    std::vector<Condition> conditions;
    for (const auto& one : volume.constraints())
        conditions.emplace_back(one.l_target(), one.operand(), one.r_target());
    std::vector<std::tuple<std::int64_t, std::int64_t, std::string>> loads;
    std::map<std::string, std::size_t> reasons;
    const state::NamespacePtr home = view.find<state::Namespaces>(volume.namespace_());
    const Uuid named = state::to_uuid(volume.node_id());
    for (const state::NodeFacts& facts : volume.node_id().empty()
                                             ? view.node_facts().all()
                                             : view.node_facts().between(named, named)) {
        std::string why = objection_to_volume(facts, volume, conditions);
        if (why.empty() && home && !allows_node(home->node_pool_configuration(), *facts.node))
            why =
                "the namespace does not allow the pool " + drover::quoted(facts.node->node_pool());
        if (why.empty()) why = state::lack_of_room(view.tables(), *facts.node, volume);
        if (!why.empty()) {
            ++reasons[why];
            continue;
        }
        // Failed volumes count too, so a node with a broken plugin is not chosen every time.
        const auto totals = state::volume_totals(view.tables(), state::to_uuid(facts.node->id()));
        const bool needs_space = schema::is_built_in(volume) && schema::reserved_bytes(volume) > 0;
        loads.emplace_back(needs_space ? totals.bytes : 0, totals.stored, facts.node->id());
    }
    std::ranges::sort(loads);
    std::vector<std::string> best;
    for (std::size_t i = 0; i < std::min(loads.size(), volume_candidates_max); ++i)
        best.push_back(std::get<std::string>(loads[i]));
    if (!best.empty()) return best;
    std::string text;
    for (const auto& [why, count] : reasons)
        text += (text.empty() ? "on " : "; on ") + std::to_string(count) +
                (count == 1 ? " node, " : " nodes, ") + why;
    if (text.empty())
        text = volume.node_id().empty()
                   ? "the cluster has no node"
                   : "node " + state::to_uuid(volume.node_id()).text() + " does not exist";
    return fail(Errc::invalid_argument,
                "could not place volume " + drover::quoted(volume.name()) + ": " + text);
}

}  // namespace drover::scheduler
