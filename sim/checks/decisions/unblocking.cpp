#include "sim/checks/decisions/unblocking.hpp"

#include <algorithm>

#include "engine/schema/evaluation.pb.h"
#include "engine/schema/scheduler_configuration.pb.h"
#include "sim/checks/decisions/model_reader.hpp"
#include "sim/checks/sampling/sampler.hpp"
#include "sim/model/placement/resources.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

// A new leader plans it once, and the node that had room may have been purged since.
constexpr int needless_plans_max = 2;

// A new blocked evaluation has its results in its predecessor.
const schema::Evaluation& last_results_of(const state::StateView& view,
                                          const schema::Evaluation& evaluation) {
    const state::EvaluationPtr previous =
        view.evaluation(state::to_uuid(evaluation.previous_eval()));
    return evaluation.failed_tg_allocs().empty() && previous ? *previous : evaluation;
}

bool lacks_only_room(const schema::AllocMetricPair& failure) {
    return failure.value().nodes_exhausted() > 0 && failure.value().quota_exhausted().empty() &&
           std::ranges::none_of(failure.value().constraint_filtered(), [](const auto& reason) {
               return reason.key().starts_with("distinct_");
           });
}

// Each of these unblocks an evaluation whatever the room is.
bool has_other_reason(const state::StateView& view, const schema::Evaluation& evaluation,
                      const schema::Job& job) {
    const auto& settings = view.scheduler_configuration();
    const bool may_preempt =
        settings && (settings->preemption_config().service_scheduler_enabled() ||
                     settings->preemption_config().batch_scheduler_enabled());
    const std::uint64_t changed_at =
        std::max({job.job_modify_index(), view.table_index(state::Table::settings),
                  view.table_index(state::Table::node_pools)});
    const auto has_ended = [&](const state::AllocationPtr& row) {
        return row->terminal() && row->body.modify_index() > evaluation.snapshot_index();
    };
    return may_preempt || std::ranges::any_of(view.allocations_of(state::key_of(job)), has_ended) ||
           changed_at > evaluation.snapshot_index() || model::is_per_node(job) ||
           evaluation.triggered_by() == "max-plan-attempts" || !evaluation.quota_needs().empty() ||
           std::ranges::any_of(job.task_groups(), &schema::TaskGroup::volumes_size);
}

// The job's own allocations may make way, and newer ones may have taken the room meanwhile.
model::Host with_all_room(model::Host host, const schema::Evaluation& evaluation) {
    std::erase_if(host.live, [&](const model::Instance& one) {
        return one->job_id() == evaluation.job_id() ||
               one->create_index() > evaluation.snapshot_index();
    });
    return host;
}

// A replacement may keep any earlier version, so each resource counts with its smallest amount.
bool has_room(const model::Host& host, const model::JobRecords& records, const std::string& name) {
    const model::Amounts capacity = model::capacity_of(*host.node);
    bool has_cpu = false, has_memory = false, has_disk = false;
    const auto try_version = [&](const schema::Job& job) {
        const schema::TaskGroup* const group = model::find_group(job, name);
        if (group == nullptr) return;
        const model::Amounts load = model::load_with(host, *group);
        const bool has_cores = std::ranges::any_of(
            group->tasks(), [](const schema::Task& task) { return task.resources().cores() > 0; });
        has_cpu |= load.cpu <= capacity.cpu || has_cores || !model::knows_cpu_load(host, *group);
        has_memory |= load.memory <= capacity.memory;
        has_disk |= load.disk <= capacity.disk;
    };
    for (const auto& version : records.versions) try_version(*version);
    for (const model::Instance& one : records.instances) try_version(*one.job);
    return has_cpu && has_memory && has_disk;
}

bool is_needless(const ModelReader& reader, const state::StateView& view,
                 const schema::Evaluation& evaluation, const state::JobKey& key) {
    const state::JobPtr job = view.job(key);
    const auto& failures = last_results_of(view, evaluation).failed_tg_allocs();
    if (!job || failures.empty() || !std::ranges::all_of(failures, lacks_only_room) ||
        has_other_reason(view, evaluation, *job))
        return false;
    const model::JobRecords records = reader.records(view, key);
    const model::Fleet fleet = reader.fleet(view);
    return std::ranges::none_of(fleet.hosts, [&](const model::Host& one) {
        const model::Host host = with_all_room(one, evaluation);
        return std::ranges::any_of(
            failures, [&](const auto& failure) { return has_room(host, records, failure.key()); });
    });
}

}  // namespace

void UnblockingChecker::planned(World& world, const ServerProcess& leader,
                                const server::ComputePlan& order) {
    const schema::Evaluation& evaluation = *order.evaluation;
    if (evaluation.status() != "blocked" || world.omits("unblocked-plans", !is_small(world)))
        return;
    const state::JobKey key{evaluation.namespace_(), evaluation.job_id()};
    Streak& streak = streaks_[key];
    if (streak.term != leader.term()) streak = {.term = leader.term()};
    if (std::exchange(streak.snapshot_index, evaluation.snapshot_index()) ==
        evaluation.snapshot_index())
        return;
    world.judge("pacing");
    if (!is_needless(world.part<ModelReader>(), order.view, evaluation, key)) return;
    if (++streak.needless_plans > needless_plans_max)
        world.fail("pacing", "the blocked evaluation of job " + key.id +
                                 " is planned again and again, although no node has had room");
}

}  // namespace drover::sim
