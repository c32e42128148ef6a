#include "sim/checks/decisions/plan_checker.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "engine/schema/node_pool.pb.h"
#include "engine/schema/objects/placement_batch.hpp"
#include "engine/schema/objects/placement_scores.hpp"
#include "sim/checks/decisions/model_reader.hpp"
#include "sim/checks/decisions/records_text.hpp"
#include "sim/model/jobs/plan_review.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

// These are in the order of model::Finding::Promise.
constexpr std::array<CheckName, 10> plan_checks{"constraints", "grant", "preference", "preemption",
                                                "stop-cause",  "count", "reschedule", "deployment",
                                                "explanation", "surge"};

schema::SchedulerConfiguration settings_for(const state::StateView& view,
                                            const state::JobPtr& job) {
    schema::SchedulerConfiguration settings;
    settings.mutable_preemption_config()->set_system_scheduler_enabled(true);
    if (view.scheduler_configuration()) settings = *view.scheduler_configuration();
    const auto pool = job ? view.find<state::NodePools>(job->node_pool()) : nullptr;
    if (!pool) return settings;
    const auto& own = pool->scheduler_configuration();
    if (!own.scheduler_algorithm().empty())
        settings.set_scheduler_algorithm(own.scheduler_algorithm());
    if (own.has_memory_oversubscription_enabled())
        settings.set_memory_oversubscription_enabled(own.memory_oversubscription_enabled());
    return settings;
}

// An allocation keeps its version of the job alive, even if the job's history has dropped it.
state::JobPtr version_of(const schema::Allocation& allocation, const model::JobRecords& records) {
    std::vector<state::JobPtr> known = records.versions;
    for (const model::Instance& one : records.instances) known.push_back(one.job);
    const auto found = std::ranges::find_if(known, [&](const state::JobPtr& job) {
        return job->version() == allocation.job_version() &&
               job->create_index() == allocation.job_create_index();
    });
    return found == known.end() ? nullptr : *found;
}

void read_changes(World& world, model::PlanCase& plan) {
    for (schema::Allocation& one : placements_in(plan.output.plan())) {
        state::JobPtr job = version_of(one, plan.records);
        if (!job || model::find_group(*job, one.task_group()) == nullptr)
            return world.fail("count", one.name() + " belongs to no version of its job");
        schema::show_scores(*one.mutable_metrics());
        model::Instances& list =
            plan.records.find(one.id()) != nullptr ? plan.updated : plan.placed;
        list.push_back({std::make_shared<schema::Allocation>(std::move(one)), std::move(job)});
    }
    if (!plan.placed.empty() && !model::is_per_node(*plan.placed.front().job))
        std::ranges::sort(plan.placed, {}, [](const model::Instance& one) { return one->id(); });
    for (const auto& node : plan.output.plan().stops()) {
        for (const schema::Allocation& stop : node.allocations()) {
            const model::Instance* const one = plan.records.find(stop.id());
            if (one != nullptr && one->is_live()) plan.stopped.push_back(*one);
        }
    }
}

}  // namespace

std::vector<schema::Allocation> placements_in(const schema::Plan& plan) {
    std::vector<schema::Allocation> all;
    for (const auto& node : plan.placements())
        all.insert(all.end(), node.allocations().begin(), node.allocations().end());
    for (const auto& batch : plan.placement_batches()) {
        for (schema::Allocation& one : schema::expand(batch)) all.push_back(std::move(one));
    }
    return all;
}

void PlanChecker::server_stepped(World& world, const ServerProcess& server,
                                 const std::vector<server::Effect>& effects) {
    if (world.servers.size() == 1) {
        const auto latest = applied_at_.try_emplace(server.view().applied_index(), world.now());
        applied_at_.erase(std::next(latest.first), applied_at_.end());  // of an earlier process
    }
    for (const server::Effect& effect : effects) {
        const auto* const order = std::get_if<server::ComputePlan>(&effect);
        if (order == nullptr) continue;
        orders_.erase({server.number(), order->work});  // of an earlier process
        if (!server.release().empty() || order->asker || !is_modelled(world, order->view)) continue;
        orders_.emplace(std::pair{server.number(), order->work}, *order);
        check_turn(world, server, *order);
    }
}

void PlanChecker::step_begins(World& world, const ServerProcess& server,
                              std::span<const server::Input> inputs) {
    applied_before_step_ = server.view().applied_index();
    for (const server::Input& input : inputs) {
        const auto* const result = std::get_if<server::PlanComputed>(&input);
        if (result == nullptr) continue;
        const auto order = orders_.extract({server.number(), result->work});
        if (order && result->output) review(world, order.mapped(), *result->output);
    }
}

// "Jobs with higher priority are placed first." Only a single worker shows the order.
void PlanChecker::check_turn(World& world, const ServerProcess& server,
                             const server::ComputePlan& order) {
    if (world.servers.size() > 1 || world.scenario.cluster.knobs.schedulers.value_or(1) > 1) return;
    const state::JobPtr own =
        order.view.job({order.evaluation->namespace_(), order.evaluation->job_id()});
    if (!begun_.insert(order.evaluation->id()).second || !own ||
        order.evaluation->create_index() < own->job_modify_index())
        return;
    // "Every 2 s one evaluation that has waited for 30 s goes ahead." The server's clock may run
    // fast, or may have been set back since.
    constexpr Duration wait_max = std::chrono::seconds{30};
    const auto created = applied_at_.lower_bound(order.evaluation->create_index());
    if (order.wall - WallTime{order.evaluation->create_time()} >= wait_max ||
        (created != applied_at_.end() && world.now() - created->second >= wait_max))
        return;
    for (const state::JobPtr& job : server.view().jobs()) {
        if (job->priority() <= own->priority() || job->job_modify_index() > applied_before_step_)
            continue;
        bool is_new = false, is_untouched = true;
        for (const state::EvaluationPtr& one :
             server.view().waiting_evaluations_of(state::key_of(*job))) {
            is_new = is_new || one->create_index() == job->job_modify_index();
            is_untouched = is_untouched && one->status() == "pending" &&
                           one->create_index() >= job->job_modify_index() &&
                           !begun_.contains(one->id());
        }
        // The choice came before this step's commits, which may have ended the job's last plan.
        for (const state::EvaluationPtr& one : server.view().evaluations_of(state::key_of(*job))) {
            if (one->modify_index() > applied_before_step_ && begun_.contains(one->id()))
                is_untouched = false;
        }
        world.judge("preference");
        if (is_new && is_untouched)
            world.fail("preference", "job " + own->id() + " is planned before job " + job->id() +
                                         ", whose priority is higher");
    }
}

void PlanChecker::review(World& world, const server::ComputePlan& order,
                         const schema::SchedulerOutput& output) {
    if (output.evaluation().status() == "failed") return;
    const auto& reader = world.part<ModelReader>();
    const model::Fleet fleet = reader.fleet(order.view);
    const model::JobRecords records =
        reader.records(order.view, {order.evaluation->namespace_(), order.evaluation->job_id()});
    model::PlanCase plan{fleet,      records,
                         output,     settings_for(order.view, records.job),
                         order.wall, order.nodes.is_all()};
    read_changes(world, plan);
    if (records.job && records.job->all_at_once()) {
        for (const model::Instance& one : plan.placed) plan_sizes_[one->id()] = plan.placed.size();
    }
    model::Findings findings;
    model::review_surges(plan, findings);
    for (const auto rules : {model::review_additions, model::review_nodes, model::review_stops,
                             model::review_rollout, model::review_explanation}) {
        if (!model::only_ends_surges(plan)) rules(plan, findings);
    }
    for (const auto& [promise, violation] : findings) {
        if (promise == model::Finding::constraints && !world.scenario.checks.constraints) continue;
        world.judge(plan_checks.at(promise));
        if (!violation.empty())
            world.fail(plan_checks.at(promise), "job " + order.evaluation->job_id() + ": " +
                                                    violation + records_text(fleet, records));
    }
}

std::size_t PlanChecker::planned_with(const std::string& allocation) const {
    const auto found = plan_sizes_.find(allocation);
    return found == plan_sizes_.end() ? 0 : found->second;
}

}  // namespace drover::sim
