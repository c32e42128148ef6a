#include "engine/scheduler/rebalance/layout.hpp"

#include <algorithm>

#include "engine/base/sometimes.hpp"
#include "engine/scheduler/feasible/fit.hpp"
#include "engine/scheduler/feasible/names.hpp"
#include "engine/scheduler/feasible/ports.hpp"
#include "engine/scheduler/rebalance/movable.hpp"
#include "engine/schema/objects/statuses.hpp"
#include "engine/state/disruptions/moves.hpp"
#include "engine/state/rows.hpp"
#include "engine/state/rules/group_index.hpp"

namespace drover::scheduler {
namespace {

std::string first_missing_name(const state::StateView& view, const schema::Job& job,
                               std::string_view group) {
    std::set<std::uint64_t> taken;
    for (const state::AllocationPtr& row : view.allocations_of(state::key_of(job))) {
        if (!row->terminal() && row->body.task_group() == group)
            taken.insert(index_of(row->body.name()));
    }
    std::uint64_t index = 0;
    while (taken.contains(index)) ++index;
    return allocation_name(job.id(), group, index);
}

}  // namespace

std::int64_t Layout::Census::on(std::uint32_t node) const {
    const auto found = by_node.find(node);
    return found == by_node.end() ? 0 : found->second;
}

Layout::Layout(const state::StateView& view, const schema::RebalanceQuery& query,
               const RebalanceScope& scope)
    : view_{view},
      query_{query},
      scope_{scope},
      moves_left_{query.max_moves() != 0 ? query.max_moves() : state::moves_max} {
    inputs_.cores = true;
    inputs_.cancelled = scope.cancelled;
    std::map<std::uint64_t, std::uint32_t> first_of_class;
    for (const state::NodeFacts& facts : view.node_facts().all()) {
        const auto number = static_cast<std::uint32_t>(nodes_.size());
        nodes_.push_back(
            {&facts, facts.class_key == 0
                         ? number
                         : first_of_class.try_emplace(facts.class_key, number).first->second});
        for (const state::AllocationPtr& row :
             view.allocations_on(state::to_uuid(facts.node->id()))) {
            if (!row->terminal()) add_allocation(row, number);
        }
    }
}

void Layout::add_allocation(const state::AllocationPtr& row, std::uint32_t node) {
    const schema::Job& job = *row->job;
    const state::JobKey key = state::key_of(job);
    const bool is_modelled =
        type_of(job) == schema::JobType::service || !view_.waiting_evaluations_of(key).empty();
    Instance& added = instances_.emplace_back(
        Instance{row,
                 is_modelled ? group(view_.job(key), row->body.task_group()) : nullptr,
                 false,
                 node,
                 {node, row->usage}});
    count(added, +1);
    const bool is_chosen = (scope_.namespace_ == "*" || scope_.namespace_ == key.namespace_) &&
                           (query_.job_id().empty() || query_.job_id() == key.id) &&
                           scope_.may_read(key.namespace_);
    if (!is_chosen || runs_on_every_node(job)) return;
    if (const char* const reason = reason_to_stay(view_, *row)) {
        ++staying_[reason];
    } else if (const std::string obstacle = quotas_.obstacle(*row); !obstacle.empty()) {
        ++staying_[obstacle];
    } else if (added.group != nullptr) {
        added.is_movable = true;
        added.group->movable.push_back(&added);
    }
}

Layout::Group* Layout::group(const state::JobPtr& job, std::string_view name) {
    const schema::TaskGroup* const spec = state::indexed_group(job, name);
    if (spec == nullptr) return nullptr;
    Group*& known = groups_by_name_[{state::key_of(*job), spec->name()}];
    if (known != nullptr) return known;
    GroupShape shape = shape_of(job, *spec, inputs_);
    // A group with volumes never moves, but it may wait for room.
    if (!spec->volumes().empty() && !view_.waiting_evaluations_of(state::key_of(*job)).empty())
        find_volumes(shape, view_, first_missing_name(view_, *job, name));
    return known = &groups_.emplace_back(std::move(shape), jobs_[state::key_of(*job)]);
}

const Layout::Group::OfClass& Layout::of_class(Group& group, std::uint32_t node) {
    constexpr std::uint64_t steps_to_cache = 100;  // so the budget bounds the cache too
    const auto [known, is_new] = group.classes.try_emplace(nodes_[node].class_number);
    if (!is_new) return known->second;
    const schema::Node& record = *nodes_[node].facts->node;
    return known->second = {spend(steps_to_cache + steps_per_class(group.shape)) &&
                                in_reach(*group.shape.job, record) &&
                                class_objection(group.shape, record).empty(),
                            group.preferences.bucket_of(record)};
}

std::uint32_t Layout::bucket(Group& group, std::uint32_t node) {
    return group.preferences.tells_nodes_apart()
               ? group.preferences.bucket_of(*nodes_[node].facts->node)
               : of_class(group, node).bucket;
}

bool Layout::suits(Group& group, std::uint32_t node) {
    const state::NodeFacts& facts = *nodes_[node].facts;
    return facts.ready && of_class(group, node).is_feasible &&
           node_objection(group.shape, *facts.node).empty();
}

bool Layout::stays_distinct(const Group& group, std::uint32_t node, const Instance* mover) const {
    const GroupShape& shape = group.shape;
    if ((shape.distinct_hosts_in_job && group.of_job.on(node) > 0) ||
        (shape.distinct_hosts_in_group && group.own.on(node) > 0))
        return false;
    // A surge starts while the old allocation still counts.
    const bool leaves_first = mover != nullptr && shape.group->migrate().max_surge() == 0;
    return std::ranges::all_of(shape.distinct_properties, [&](const DistinctProperty& property) {
        const auto value = resolve_target(property.target, *nodes_[node].facts->node);
        if (!value) return false;
        const auto& counts = (property.scope == Scope::job ? group.of_job : group.own).by_property;
        const auto used = counts.find({property.target, *value});
        const bool frees_one =
            leaves_first &&
            value == resolve_target(property.target, *nodes_[mover->at.node].facts->node);
        return (used == counts.end() ? 0 : used->second) - (frees_one ? 1 : 0) < property.allowed;
    });
}

std::optional<Layout::Position> Layout::room(const Group& group, std::uint32_t node,
                                             const std::vector<Instance*>& leaving) {
    const GroupShape& shape = group.shape;
    const Node& host = nodes_[node];
    state::Usage used = host.used;
    for (const Instance* const one : leaving) used -= one->at.usage;
    if (!spend(1 + leaving.size()) || exceeded(host.facts->capacity, used += shape.ask) != nullptr)
        return std::nullopt;
    // Dynamic ports practically never run out.
    static const auto nothing = std::make_shared<const schema::AllocatedResources>();
    if (shape.ports.reserved_ports().empty() && !shape.asks_units())
        return Position{node, shape.ask, nothing};

    if (!spend(steps_per_placement(shape) * (1 + host.residents.size()))) return std::nullopt;
    NodePorts ports{*host.facts->node};
    NodeUnits units{*host.facts->node};
    for (const Instance* const one : host.residents) {
        if (std::ranges::count(leaving, one) != 0) continue;
        const auto held =
            one->at.resources ? *one->at.resources : one->row->body.allocated_resources();
        ports.add(held);
        units.add(held);
    }
    Prng prng{node};
    const auto given_ports = ports.offer(resolved_ports(shape, *host.facts->node), prng);
    const auto given_units = units.offer(shape.units, host.facts->capacity.cpu_mhz - used.cpu_mhz);
    if (!given_ports || !given_units) return std::nullopt;
    const auto resources =
        std::make_shared<schema::AllocatedResources>(with_ports(shape, *given_ports));
    give_units(*resources, shape.units, *given_units);
    return Position{node, state::usage_of(*resources), resources};
}

void Layout::count(Instance& instance, int delta) {
    const std::uint32_t number = instance.at.node;
    Node& node = nodes_[number];
    if (delta > 0) {
        node.used += instance.at.usage;
        node.residents.push_back(&instance);
    } else {
        node.used -= instance.at.usage;
        std::erase(node.residents, &instance);
    }
    if (number != instance.origin) moves_left_ -= delta;
    Group* const group = instance.group;
    if (group == nullptr) return;
    group->own.by_node[number] += delta;
    if (group->shape.distinct_hosts_in_job) group->of_job.by_node[number] += delta;
    if (!group->preferences.empty()) group->preferences.count(bucket(*group, number), delta);
    for (const DistinctProperty& property : group->shape.distinct_properties) {
        Census& census = property.scope == Scope::job ? group->of_job : group->own;
        if (const auto value = resolve_target(property.target, *node.facts->node))
            census.by_property[{property.target, *value}] += delta;
    }
}

void Layout::put(Instance& instance, Position position) {
    count(instance, -1);
    instance.at = std::move(position);
    count(instance, +1);
}

bool Layout::may_move(const Instance& instance) const {
    const auto has_moved = [](const Instance* one) { return one->at.node != one->origin; };
    if (!instance.is_movable || !has_moved(&instance)) return instance.is_movable;
    // Two moves become one, so the instance counts at its origin until the second one.
    if (!instance.group->shape.distinct_properties.empty()) {
        SOMETIMES("scheduler.distinct_property_forbids_detour");
        return false;
    }
    return std::ranges::none_of(nodes_[instance.origin].residents, has_moved);
}

bool Layout::try_move(Instance& instance, std::uint32_t node, const std::string& reason) {
    Group& group = *instance.group;
    auto position = node == instance.at.node ? std::nullopt : room(group, node);
    if (!position || !may_move(instance) || !suits(group, node) ||
        !stays_distinct(group, node, &instance))
        return false;
    is_full_ = moves_left_ == 0;
    if (is_full_) return false;
    journal_.emplace_back(&instance, instance.at);
    position->turn = journal_.size();
    position->reason = instance.at.reason.empty() ? reason : instance.at.reason;
    put(instance, std::move(*position));
    return true;
}

void Layout::reserve(Group& group, Position position) {
    const std::uint32_t node = position.node;
    count(instances_.emplace_back(Instance{nullptr, &group, false, node, std::move(position)}), +1);
}

void Layout::undo_since(std::size_t turn) {
    for (; journal_.size() > turn; journal_.pop_back())
        put(*journal_.back().first, journal_.back().second);
}

// An instance that has moved twice makes one move. The gains come from a replay of the result.
schema::Rebalance Layout::take_plan() {
    std::vector<std::pair<Instance*, Position>> moves;
    for (std::size_t i = 0; i < journal_.size(); ++i) {
        Instance* const moved = journal_[i].first;
        if (moved->at.turn == i + 1 && moved->at.node != moved->origin)
            moves.emplace_back(moved, moved->at);
    }
    undo_since(0);
    schema::Rebalance plan;
    for (const auto& [moved, to] : moves) {
        Group& group = *moved->group;
        const std::string gain =
            to.reason.empty()
                ? group.preferences.gain(bucket(group, moved->origin), bucket(group, to.node))
                : to.reason;
        schema::Move& move = *plan.add_moves() =
            new_move(view_, *moved->row, *nodes_[to.node].facts->node, gain);
        move.set_position(static_cast<std::uint32_t>(plan.moves_size()));
        put(*moved, to);
    }
    for (const auto& [reason, count] : staying_)
        plan.add_notes(std::to_string(count) + (count == 1 ? " allocation" : " allocations") +
                       " cannot move, because " + reason);
    if (!spend(0))
        plan.add_notes(std::string{"The plan has reached its limit of "} +
                       (is_full_ ? "moves" : "work") + ", so another rebalance may find more");
    return plan;
}

}  // namespace drover::scheduler
