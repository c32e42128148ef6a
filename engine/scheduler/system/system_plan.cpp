#include "engine/scheduler/system/system_plan.hpp"

#include <algorithm>
#include <utility>

#include "engine/base/sometimes.hpp"
#include "engine/scheduler/feasible/constraint.hpp"
#include "engine/scheduler/feasible/score.hpp"
#include "engine/scheduler/placement/annotations.hpp"
#include "engine/scheduler/placement/failed_plan.hpp"
#include "engine/scheduler/system/system_run.hpp"
#include "engine/schema/job.pb.h"
#include "engine/schema/node.pb.h"
#include "engine/schema/pairs.hpp"
#include "engine/state/rules/purged_job.hpp"

namespace drover::scheduler {
namespace {

// Removes and returns the allocations that a purged job with the same id has left.
std::vector<state::AllocationPtr> take_out_purged(NodeInputs& inputs) {
    std::vector<state::AllocationPtr> taken;
    if (inputs.job == nullptr) return taken;
    std::erase_if(inputs.allocations, [&](const state::AllocationPtr& row) {
        if (!state::is_of_purged_job(*row, *inputs.job)) return false;
        taken.push_back(row);
        SOMETIMES("scheduler.purged_system_job_returns");
        return true;
    });
    return taken;
}

}  // namespace

NodeInputs SystemRun::node_inputs() {
    NodeInputs inputs;
    inputs.job = job_;
    inputs.to_completion = evaluation_.type() == "sysbatch";
    for (const auto& row : view_.allocations_of(key_)) {
        inputs.allocations.push_back(row);
        if (!row->terminal()) inputs.hosts.try_emplace(row->node_id, view_.node(row->node_id));
    }
    inputs.tainted = tainted_nodes(view_, inputs.allocations);
    inputs.now = inputs_.wall;
    if (evaluation_.status() == "blocked") {
        for (const auto& one : view_.waiting_evaluations_of(key_)) {
            if (one->status() == "blocked")
                inputs.waits_since[state::to_uuid(one->node_id())] = one->create_index();
        }
    }
    if (!is_running()) return inputs;
    for (const auto& group : job_->task_groups()) {
        shapes_.emplace(group.name(), shape_of(job_, group, inputs_));
        find_volumes(shapes_.at(group.name()), view_, {});
    }
    for (std::uint32_t number = 0; number < fleet_.size(); ++number) {
        const auto& node = fleet_.node(number);
        if (in_reach(*job_, *node)) inputs.nodes.emplace(state::to_uuid(node->id()), node);
    }
    return inputs;
}

void SystemRun::write_stops(const NodeInputs& inputs, NodeReconciliation& result) {
    for (const auto& row : inputs.allocations) {
        if (!row->server_terminal() || !is_cut_off(*row, inputs.tainted)) continue;
        writer_.stop({row, "alloc is lost since its node is down", "lost", {}});
    }
    for (auto& stop : result.stops) {
        if (stop.client_status.empty() && is_cut_off(*stop.allocation, inputs.tainted)) {
            stop.client_status = "lost";
        }
        fleet_.stop(*stop.allocation);
        quota_.stop(stop);
        writer_.stop(stop);
    }
}

std::string SystemRun::filtered(const NodePlacement& placement, const GroupShape& shape,
                                const schema::Node& node) {
    std::string why = class_objection(shape, node);
    if (why.empty()) why = node_objection(shape, node);
    if (why.empty()) why = property_objection(shape, node);
    if (why.empty() && !shape.dynamic_volumes.empty()) {
        const auto bound = fleet_.bind(shape.dynamic_volumes, fleet_.find(placement.node));
        if (!bound && bound.error().code == Errc::not_found) why = bound.error().message;
    }
    if (!why.empty()) explanations_[placement.group].filter(node, why);
    return why;
}

// distinct_property also counts what this run has placed and stopped so far.
void SystemRun::count_properties() {
    for (; seen_events_ < fleet_.events().size(); ++seen_events_) {
        const auto& event = fleet_.events()[seen_events_];
        if (event.record == nullptr) continue;
        for (const auto& [name, shape] : shapes_) {
            for (const auto& property : shape.distinct_properties) {
                if (property.scope == Scope::group && event.group != name) continue;
                const auto value = resolve_target(property.target, *event.record);
                if (value) properties_[{name, property.target, *value}] += event.delta;
            }
        }
    }
}

std::string SystemRun::property_objection(const GroupShape& shape, const schema::Node& node) {
    if (shape.distinct_properties.empty()) return {};
    count_properties();
    for (const auto& property : shape.distinct_properties) {
        const auto value = resolve_target(property.target, node);
        if (!value) return "missing property \"" + property.target + "\"";
        const std::int64_t used = properties_[{shape.name, property.target, *value}];
        if (used < property.allowed) continue;
        return "distinct_property: " + property.target + "=" + *value + " used by " +
               std::to_string(used) + " allocs";
    }
    return {};
}

void SystemRun::exhausted(const NodePlacement& placement, const GroupShape& shape,
                          const std::string& why) {
    const auto& node = *view_.node(placement.node);
    explanations_[placement.group].exhaust(node, why, shape);
    block(placement.node);
}

std::string SystemRun::missing_on(std::uint32_t number, const GroupShape& shape, Given& given) {
    state::Usage used = fleet_.used(number);
    used += shape.ask;
    if (const char* dimension = exceeded(fleet_.capacity(number), used)) return dimension;
    auto volumes = fleet_.bind(shape.dynamic_volumes, number);
    if (!volumes) return volumes.error().message;
    given.volumes = std::move(*volumes);
    if (shape.asks_ports()) {
        auto offer =
            with_ports_on(shape, *fleet_.node(number), [&](const schema::NetworkResource& ports) {
                return fleet_.ports(number).offer(ports, ports_);
            });
        if (!offer) return "network: port collision";
        given.ports = std::move(*offer);
    }
    if (!shape.asks_units()) return {};
    const NodeUnits& units = fleet_.units(number);
    auto offer = units.offer(shape.units, fleet_.capacity(number).cpu_mhz - used.cpu_mhz);
    if (!offer) return units.missing(shape.units);
    given.units = std::move(*offer);
    return {};
}

// Lesser jobs give way, where that is enough.
std::vector<state::AllocationPtr> SystemRun::make_room(std::uint32_t number,
                                                       const GroupShape& shape, Given& given) {
    auto victims = preemption_->victims_on(number, shape);
    for (const auto& victim : victims) fleet_.evict(*victim);
    if (victims.empty() || missing_on(number, shape, given).empty()) {
        preemption_->took(victims);
        return victims;
    }
    for (const auto& victim : victims) fleet_.undo_evict(*victim);
    return {};
}

bool SystemRun::place(const NodePlacement& placement, const Source& source) {
    const auto& shape = *source.shape;
    // A distinct_property is counted for all groups.
    const std::uint64_t counting = shape.distinct_properties.size() * shapes_.size();
    if (!budget_.spend(steps_per_class(shape) + steps_per_placement(shape) + counting)) {
        return false;
    }
    const std::uint32_t number = fleet_.find(placement.node);
    const auto& node = *fleet_.node(number);
    auto& explanation = explanations_[placement.group];
    explanation.evaluate(node);
    const bool replaces = placement.previous && replacing_.contains(placement.previous->id);
    // A replacement may use what it replaces.
    if (replaces) fleet_.stop(*placement.previous);
    if (!filtered(placement, shape, node).empty()) {
        SOMETIMES("scheduler.system_node_filtered");
        // The new version has no business on this node, and the old one is over.
        if (replaces) writer_.stop({placement.previous, stopped_for_update, {}, {}});
        // A higher feature level wakes the blocked evaluation.
        if (shape.asks_cores() && !shape.cores_are_given) block(placement.node);
        return true;
    }
    Given given;
    std::string dimension = missing_on(number, shape, given);
    std::vector<state::AllocationPtr> victims;
    if (!dimension.empty() && inputs_.preemption) {
        victims = make_room(number, shape, given);
        if (!victims.empty()) dimension.clear();
    }
    if (!dimension.empty()) {
        SOMETIMES("scheduler.system_node_exhausted");
        if (replaces) fleet_.undo_stop(*placement.previous);
        exhausted(placement, shape, dimension);
        return false;
    }
    const QuotaGate::Request request{shape, placement.name, placement.node,
                                     state::InstanceRole::holder,
                                     replaces ? placement.previous.get() : nullptr};
    if (!quota_.admits(request, &given.units)) {
        for (const auto& victim : victims) fleet_.undo_evict(*victim);
        if (replaces) fleet_.undo_stop(*placement.previous);
        explanation.exhaust(node, "quota", shape);
        over_quota_.insert(placement.node);
        return false;
    }
    if (replaces) writer_.stop({placement.previous, stopped_for_update, {}, {}});
    quota_.take(request, given.units);
    write(placement, source, number, given, victims);
    explanation.place();
    return true;
}

void SystemRun::write(const NodePlacement& placement, const Source& source, std::uint32_t number,
                      const Given& given, const std::vector<state::AllocationPtr>& victims) {
    const auto& shape = *source.shape;
    const auto& node = *fleet_.node(number);
    schema::Allocation placed;
    placed.set_id(Uuid::mint(inputs_.wall, ids_).raw());
    placed.set_namespace_(key_.namespace_);
    placed.set_eval_id(evaluation_.id());
    placed.set_name(placement.name);
    placed.set_node_id(node.id());
    placed.set_node_name(node.name());
    placed.set_job_id(key_.id);
    placed.set_job_version(source.job->version());
    placed.set_job_create_index(source.job->create_index());
    placed.set_task_group(placement.group);
    *placed.mutable_allocated_resources() = with_ports(shape, given.ports);
    give_units(*placed.mutable_allocated_resources(), shape.units, given.units);
    *placed.mutable_allocated_resources()->mutable_shared()->mutable_volumes() = given.volumes;
    const state::Usage usage = shape.asks_cores() ? state::usage_of(placed) : shape.ask;
    state::Usage used = fleet_.used(number);
    used += usage;
    *placed.mutable_metrics() =
        explanation_of_one(node, *job_, fitness(fleet_.capacity(number), used, inputs_.algorithm));
    placed.set_desired_status("run");
    placed.set_client_status("pending");
    if (placement.previous) placed.set_previous_allocation(placement.previous->id.raw());
    placed.set_create_time(inputs_.wall.value());
    placed.set_modify_time(inputs_.wall.value());
    for (const auto& victim : victims) {
        placed.add_preempted_allocations(victim->id.raw());
        writer_.preempt(*victim, placed.id());
        ++preempted_[placement.group];
        SOMETIMES("scheduler.system_job_preempts");
    }
    if (source.job == job_) join_rollout(placed, source.canary);
    fleet_.place(number, placement.group, usage, placed.allocated_resources());
    writer_.place(std::move(placed));
}

bool SystemRun::is_blocked_already(const Uuid& node, const schema::Evaluation& needs) const {
    const auto is_same = [](const schema::IntPair& one, const schema::IntPair& other) {
        return one.key() == other.key() && one.value() == other.value();
    };
    for (const auto& other : view_.waiting_evaluations_of(key_)) {
        if (other->status() == "blocked" && other->id() != evaluation_.id() &&
            other->node_id() == node.raw() &&
            std::ranges::equal(other->quota_needs(), needs.quota_needs(), is_same)) {
            return true;
        }
    }
    return false;
}

// Room on one node is of no use on another: each waits by itself.
void SystemRun::block(const Uuid& node, const schema::Evaluation& needs) {
    if (!blocked_.insert(node).second || is_blocked_already(node, needs)) return;
    const bool waited_here =
        evaluation_.status() == "blocked" && evaluation_.node_id() == node.raw();
    schema::Evaluation& blocked = writer_.wait_for_room(output_, view_, *job_, waited_here, ids_);
    blocked.set_node_id(node.raw());
    blocked.set_escaped_computed_class(false);
    blocked.MergeFrom(needs);
}

void SystemRun::finish(NodeReconciliation& result) {
    auto& evaluation = *output_.mutable_evaluation();
    for (const auto& [group, shape] : shapes_) {
        const auto& explanation = explanations_[group];
        schema::add_pair(*evaluation.mutable_queued_allocations(), group, explanation.exhausted());
        // Nodes that the job's constraints rule out are no failure, unless nothing is left.
        const auto& desired = result.desired[group];
        const bool exists = desired.ignore() + desired.in_place_update() + explanation.placed() > 0;
        const bool all_filtered = explanation.filtered() > 0 && !exists;
        if (explanation.exhausted() == 0 && !all_filtered) continue;
        auto& failed = *evaluation.add_failed_tg_allocs();
        failed.set_key(group);
        *failed.mutable_value() = explanation.metrics(*job_);
        if (std::string why = quota_.refusal(group); !why.empty())
            failed.mutable_value()->add_quota_exhausted(std::move(why));
    }
    schema::Evaluation needs;
    quota_.mark_blocked(needs);
    evaluation.set_quota_limit_reached(needs.quota_limit_reached());
    for (const Uuid& node : over_quota_) {
        blocked_.erase(node);  // another group may wait for room there
        block(node, needs);
    }
    if (held_back_for_) look_again_after_stagger();
    auto& plan = *output_.mutable_plan();
    writer_.finish(plan, view_, job_);
    if (rollout_) {
        rollout_->finish(plan, is_stopped());
        const std::string deployment = rollout_->deployment_id();
        if (!deployment.empty()) evaluation.set_deployment_id(deployment);
    }
    for (const auto& [group, count] : preempted_) result.desired[group].set_preemptions(count);
    annotate_evaluation(evaluation, result.desired, view_);
    if (!inputs_.annotate) return;
    for (const auto& [group, desired] : result.desired) {
        *output_.mutable_annotations()->add_desired_tg_updates() = desired;
    }
    annotate_preemptions(*output_.mutable_annotations(), plan, view_);
}

schema::SchedulerOutput SystemRun::run() {
    *output_.mutable_evaluation() = writer_.completed(view_);
    auto inputs = node_inputs();
    const auto of_purged_job = take_out_purged(inputs);
    auto result = reconcile_nodes(inputs);
    for (const auto& row : of_purged_job) {
        inputs.allocations.push_back(row);  // it is marked lost if its node is down
        if (row->terminal()) continue;
        result.stops.push_back({row, not_needed, {}, {}});
    }
    write_stops(inputs, result);
    look_at_outdated(result);
    // The repeated steps count against max_parallel before any new one is taken.
    std::ranges::stable_partition(result.place, [&](const auto& one) { return repeats_step(one); });
    for (const auto& placement : result.place) fill(placement, result.desired[placement.group]);
    update(result);
    // An update in place starts from the stored row, so it would drop an earlier note.
    for (const auto& [id, note] : result.notes) writer_.note(note);
    if (budget_.is_spent()) return failed_plan(evaluation_, inputs_.wall, budget_.failure());
    finish(result);
    return std::move(output_);
}

schema::SchedulerOutput plan_system_job(const state::StateView& view,
                                        const schema::Evaluation& evaluation,
                                        const PlanInputs& inputs) {
    return SystemRun{view, evaluation, inputs}.run();
}

}  // namespace drover::scheduler
