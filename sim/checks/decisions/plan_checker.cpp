#include "sim/checks/decisions/plan_checker.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "engine/base/duration.hpp"
#include "engine/schema/node_pool.pb.h"
#include "engine/schema/objects/placement_batch.hpp"
#include "engine/schema/objects/placement_scores.hpp"
#include "engine/state/features.hpp"
#include "sim/checks/decisions/commit.hpp"
#include "sim/checks/decisions/model_reader.hpp"
#include "sim/checks/decisions/records_text.hpp"
#include "sim/checks/sampling/sampler.hpp"
#include "sim/model/jobs/failures.hpp"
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
    const auto is_it = [&](const state::JobPtr& job) {
        return job->version() == allocation.job_version() &&
               job->create_index() == allocation.job_create_index();
    };
    const auto stored = std::ranges::find_if(records.versions, is_it);
    if (stored != records.versions.end()) return *stored;
    const auto holder = std::ranges::find_if(records.instances, is_it, &model::Instance::job);
    return holder == records.instances.end() ? nullptr : holder->job;
}

// Scores are stored packed. They decide between an allocation that returns and its replacement.
void show_scores_of_rivals(model::JobRecords& records) {
    if (std::ranges::none_of(records.instances, [](const auto& one) {
            return one.is_live() && model::away_since(one);
        }))
        return;
    for (model::Instance& one : records.instances) {
        auto row = std::make_shared<schema::Allocation>(*one.row);
        schema::show_scores(*row->mutable_metrics());
        one.row = std::move(row);
    }
}

void read_changes(World& world, model::PlanCase& plan, std::vector<schema::Allocation> placements) {
    for (schema::Allocation& one : placements) {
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
    for (const model::Instance& one : plan.placed)
        plan.replaced_ids.insert(one->previous_allocation());
    for (const model::Instance& one : plan.stopped) plan.stopped_ids.insert(one->id());
}

// Each change is compared with all nodes and with all allocations of its job, so a large plan
// would take quadratic time. Returns the work of judging the sample.
std::size_t sample_changes(World& world, model::PlanCase& plan, bool is_touched) {
    constexpr std::size_t changes_min = 4;
    const std::size_t work_max = is_touched || is_small(world) ? 5'000'000 : 100'000;
    std::size_t work = 100 + 3 * (plan.records.instances.size() + plan.placed.size());
    for (const model::Host& host : plan.fleet.hosts)
        work += host.is_read ? 5 + host.live.size() : 1;
    std::vector<std::string> sample;
    for (const model::Instances* const list : {&plan.placed, &plan.updated, &plan.stopped}) {
        for (const model::Instance& one : *list) {
            const model::Host* const host = plan.fleet.host_of(one);
            if (list != &plan.placed || host == nullptr || host->is_read)
                sample.push_back(one->id());
            plan.unjudged_ids.insert(one->id());
        }
    }
    Prng prng = world.part<Sampler>().next_stream();
    keep_sample(sample, std::max(work_max / work, changes_min), prng);
    for (const std::string& id : sample) plan.unjudged_ids.erase(id);
    world.omit("plan-changes", {sample.size(), plan.unjudged_ids.size()});
    return work * (1 + sample.size()) + 200 * plan.placed.size();
}

// The leader counts the delay in elapsed time, and its clocks may have drifted or jumped since.
void check_delay(World& world, const server::ComputePlan& order) {
    const schema::Evaluation& evaluation = *order.evaluation;
    if (evaluation.wait_until() == 0) return;
    world.judge("reschedule");
    const Duration delay{evaluation.wait_until() - evaluation.create_time()};
    const Duration early = WallTime{evaluation.wait_until()} - order.wall;
    if (early > delay / 10 + clock_error_of(world) && early > Duration{})
        world.fail("reschedule", "the " + evaluation.triggered_by() + " evaluation of job " +
                                     evaluation.job_id() + " runs " + duration_text(early) +
                                     " before its time");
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
        open_work_[{server.number(), server.incarnation()}].insert(order->work);
        orders_.erase({server.number(), order->work});  // of an earlier process
        if (order->asker || !world.scenario.checks.model ||
            world.omits("plans-of-releases", !server.release().empty()))
            continue;
        orders_.emplace(std::pair{server.number(), order->work}, *order);
        check_delay(world, *order);
        check_turn(world, server, *order);
        unblocking_.planned(world, server, *order);
    }
}

void PlanChecker::step_begins(World& world, const ServerProcess& server,
                              std::span<const server::Input> inputs) {
    applied_before_step_ = server.view().applied_index();
    for (const server::Input& input : inputs) {
        const auto* const result = std::get_if<server::PlanComputed>(&input);
        if (result == nullptr) continue;
        const auto order = orders_.extract({server.number(), result->work});
        open_work_[{server.number(), server.incarnation()}].erase(result->work);
        if (!order) continue;
        const schema::Evaluation& evaluation = *order.mapped().evaluation;
        const state::JobKey job{evaluation.namespace_(), evaluation.job_id()};
        // A failed evaluation has no plan. The check `due` waits for its retry.
        if (!result->output || result->output->evaluation().status() == "failed") {
            failed_jobs_.insert(job);
            continue;
        }
        failed_jobs_.erase(job);
        const bool is_touched = world.part<Sampler>().touches_job(job.id);
        const bool is_judged = world.part<ModelReader>().sample(world, "plans", is_touched, [&] {
            return review(world, order.mapped(), *result->output, is_touched);
        });
        committed_.computed(evaluation.id(), order.mapped().view.applied_index(),
                            is_judged ? &result->output->plan() : nullptr);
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
    for (const state::JobPtr& job : server.view().jobs()) {
        if (job->priority() <= own->priority() || job->job_modify_index() > applied_before_step_)
            continue;
        bool is_new = false, is_untouched = true;
        for (const state::EvaluationPtr& one :
             server.view().waiting_evaluations_of(state::key_of(*job))) {
            // A restore to a short log may give a delayed evaluation its job's index.
            is_new = is_new ||
                     (one->create_index() == job->job_modify_index() && one->wait_until() == 0);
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
        if (!is_new || !is_untouched) continue;
        if (may_go_ahead(world, server, order)) return;
        return world.fail("preference", "job " + own->id() + " is planned before job " + job->id() +
                                            ", whose priority is higher");
    }
}

// "Every 2 s one evaluation that has waited for 30 s goes ahead." The server's clock may run fast,
// or may have been set back since. One that was chosen may still wait for the worker, so only the
// third one is sure to come 2 s after the first.
bool PlanChecker::may_go_ahead(World& world, const ServerProcess& server,
                               const server::ComputePlan& order) {
    constexpr Duration wait_max = std::chrono::seconds{30}, gap_min = std::chrono::seconds{2};
    const auto created = applied_at_.lower_bound(order.evaluation->create_index());
    const Instant since = created != applied_at_.end() ? created->second : world.now();
    if (std::max(order.wall - WallTime{order.evaluation->create_time()}, world.now() - since) <
        wait_max)
        return false;
    std::vector<Instant>& times = gone_ahead_[server.term()];
    times.push_back(world.now(server.number()));
    return (times.size() < 3 || times.back() - times[times.size() - 3] >= gap_min) &&
           world.excuses("starved-evaluation", since);
}

std::size_t PlanChecker::review(World& world, const server::ComputePlan& order,
                                const schema::SchedulerOutput& output, bool is_touched) {
    const auto& reader = world.part<ModelReader>();
    model::JobRecords records =
        reader.records(order.view, {order.evaluation->namespace_(), order.evaluation->job_id()});
    show_scores_of_rivals(records);
    std::vector<schema::Allocation> placements = placements_in(output.plan());
    std::vector<Uuid> nodes;
    for (const schema::Allocation& one : placements) nodes.push_back(state::to_uuid(one.node_id()));
    const model::Fleet fleet =
        model::with_job(reader.sampled_fleet(world, order.view, std::move(nodes)), records);
    model::PlanCase plan{fleet, records, output, settings_for(order.view, records.job), order.wall};
    plan.deploys_system_jobs = order.view.feature_level() >= state::scheduler_level;
    plan.keeps_annotations = order.view.feature_level() >= state::annotations_level;
    if (!order.nodes.is_all()) {
        plan.is_in_part = [&](const model::Host& host) {
            return order.nodes.holds(state::to_uuid(host.id()));
        };
    }
    read_changes(world, plan, std::move(placements));
    const std::size_t work = sample_changes(world, plan, is_touched);
    if (records.job && records.job->all_at_once()) {
        for (const model::Instance& one : plan.placed) plan_sizes_[one->id()] = plan.placed.size();
    }
    model::Findings findings;
    model::review_surges(plan, findings);
    for (const auto rules :
         {model::review_additions, model::review_nodes, model::review_stops, model::review_rollout,
          model::review_annotations, model::review_explanation}) {
        if (!model::only_ends_surges(plan)) rules(plan, findings);
    }
    for (const auto& [promise, violation] : findings) {
        if (promise == model::Finding::constraints && !world.scenario.checks.constraints) continue;
        world.judge(plan_checks.at(promise));
        if (!violation.empty())
            world.fail(plan_checks.at(promise), "job " + order.evaluation->job_id() + ": " +
                                                    violation + records_text(fleet, records));
    }
    return work;
}

bool PlanChecker::is_planning(const ServerProcess& server) const {
    const auto work = open_work_.find({server.number(), server.incarnation()});
    return work != open_work_.end() && !work->second.empty();
}

std::size_t PlanChecker::planned_with(const std::string& allocation) const {
    const auto found = plan_sizes_.find(allocation);
    return found == plan_sizes_.end() ? 0 : found->second;
}

}  // namespace drover::sim
