// The window of nodes, the map of nodes and the view of one node.
#include "engine/views/nodes.hpp"

#include <algorithm>

#include "engine/base/quoted.hpp"
#include "engine/schema/json.hpp"
#include "engine/schema/objects/node_attributes.hpp"
#include "engine/schema/objects/statuses.hpp"
#include "engine/views/jobs.hpp"
#include "engine/views/kinds.hpp"
#include "engine/views/window.hpp"

namespace drover::views {
namespace {

using schema::Node;

constexpr std::size_t named_nodes_max = 300;  // a larger map has no room for names
constexpr std::array<std::string_view, 6> node_states{"down",       "disconnected", "draining",
                                                      "ineligible", "initializing", "ready"};

std::int32_t percent(std::int64_t part, std::int64_t whole) {
    return whole <= 0
               ? 0
               : static_cast<std::int32_t>((std::min(part, whole) * 100 + whole / 2) / whole);
}
std::int32_t cpu_percent(const NodeLoad& load) {
    return percent(load.usage.cpu_mhz, load.facts->capacity.cpu_mhz);
}
std::int32_t memory_percent(const NodeLoad& load) {
    return percent(load.usage.memory_mb, load.facts->capacity.memory_mb);
}

std::string_view release_of(const NodeLoad& load) {
    return schema::attribute_of(*load, schema::release_attribute);
}

std::map<Uuid, state::Usage> visible_usage(Context& context) {
    std::map<Uuid, state::Usage> by_node;
    const std::string& only = context.query.job();
    for (auto job = context.view.tables().derived.jobs_in_use.first(); !job.at_end(); job.next()) {
        const state::JobKey& key = job.key();
        if (!only.empty() && (key.id != only || !context.selects(key.namespace_))) continue;
        if (!context.acl.may_read_jobs(key.namespace_) || !context.charge(3 * job.row().stored))
            continue;
        for (const state::AllocationPtr& row : context.view.allocations_of(key)) {
            if (!row->terminal()) by_node[row->node_id] += row->usage;
        }
    }
    return by_node;
}

}  // namespace

std::string_view NodeLoad::state() const {
    if (facts->ready) return "ready";
    if (status_of(*facts->node) != schema::NodeStatus::ready) return facts->node->status();
    return facts->node->has_drain_strategy() ? "draining" : "ineligible";
}

void NodeLoad::add_to(schema::Reservation& sum) const {
    sum.set_allocations(sum.allocations() + usage.allocations);
    sum.set_cpu(sum.cpu() + usage.cpu_mhz);
    sum.set_cpu_total(sum.cpu_total() + facts->capacity.cpu_mhz);
    sum.set_memory(sum.memory() + usage.memory_mb);
    sum.set_memory_total(sum.memory_total() + facts->capacity.memory_mb);
}

schema::NodeRow NodeLoad::row() const {
    const Node& node = *facts->node;
    schema::NodeRow row;
    row.set_id(node.id());
    row.set_name(node.name());
    row.set_state(std::string{state()});
    row.set_node_pool(node.node_pool());
    row.set_datacenter(node.datacenter());
    row.set_node_class(node.node_class());
    row.set_release(std::string{release_of(*this)});
    add_to(*row.mutable_reserved());
    return row;
}

std::vector<NodeLoad> node_loads(Context& context) {
    std::vector<NodeLoad> loads;
    if (!context.charge(3 * context.view.node_count())) return loads;
    const bool counts_all = context.query.job().empty() && context.may_read_all_jobs();
    auto visible = counts_all ? std::map<Uuid, state::Usage>{} : visible_usage(context);
    for (auto node = context.view.node_facts().first(); !node.at_end(); node.next())
        loads.push_back(
            {&node.row(), counts_all ? context.view.usage(node.key()) : visible[node.key()]});
    return loads;
}

Result<Json> node_window(Context& context) {
    return Window{node_loads(context)}
        .uuid(&Node::id)
        .states({node_states.begin(), node_states.end()}, &NodeLoad::state)
        .text("Name", &Node::name)
        .text("NodePool", &Node::node_pool)
        .text("Datacenter", &Node::datacenter)
        .text("NodeClass", &Node::node_class)
        .text("Release", release_of)
        .number("Allocations", [](const NodeLoad& load) { return load.usage.allocations; })
        .number("CPU", cpu_percent)
        .number("Memory", memory_percent)
        .number("Position", [](const NodeLoad&) { return 0; })
        .answer(context, "State", [](const NodeLoad& load) { return load.row(); });
}

Result<Json> node_map(Context& context) {
    const std::map<std::string_view, const std::string& (Node::*)() const> groupings{
        {"", &Node::node_pool},
        {"NodePool", &Node::node_pool},
        {"Datacenter", &Node::datacenter},
        {"NodeClass", &Node::node_class}};
    const auto grouping = groupings.find(context.query.group());
    if (grouping == groupings.end())
        return fail(Errc::invalid_argument, "group is " + quoted(context.query.group()) +
                                                "; use NodePool, Datacenter or NodeClass");
    schema::NodeMap map;
    for (const std::string_view state : node_states) map.add_states(std::string{state});
    std::map<std::string_view, std::int32_t> groups;
    for (const NodeLoad& load : node_loads(context)) {
        const std::string& name = std::invoke(grouping->second, load);
        const auto [group, is_new] = groups.try_emplace(name, map.groups_size());
        if (is_new) map.add_groups(name);
        map.add_group(group->second);
        map.add_state(static_cast<std::int32_t>(std::ranges::find(node_states, load.state()) -
                                                node_states.begin()));
        if (context.view.node_count() <= named_nodes_max) map.add_names((*load).name());
        map.add_cpu(cpu_percent(load));
        map.add_memory(memory_percent(load));
        map.add_allocations(load.usage.allocations);
    }
    return schema::to_json_value(map);
}

Result<Json> node_view(Context& context) {
    const Uuid id = Uuid::from_text(context.query.id()).value_or(Uuid{});
    NodeLoad load{context.view.node_facts().find(id), {}};
    if (load.facts == nullptr) return fail(Errc::not_found, "node not found");
    for (const state::AllocationPtr& row : context.view.allocations_on(id)) {
        if (!row->terminal() && context.acl.sees(*row)) load.usage += row->usage;
    }
    schema::NodeView out;
    (*out.mutable_node() = *load).clear_secret_id();
    *out.mutable_row() = load.row();
    add_oldest_waits(JobReader{context}.waits({}, id), *out.mutable_waits());
    return schema::to_json_value(out);
}

}  // namespace drover::views
