#include "sim/checks/decisions/due_checker.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "engine/base/sometimes.hpp"
#include "engine/control/leader/leader.hpp"
#include "engine/cron/schedule.hpp"
#include "engine/schema/periodic_launch.pb.h"
#include "engine/schema/scheduler_configuration.pb.h"
#include "engine/schema/variable.pb.h"
#include "engine/state/features.hpp"
#include "sim/checks/decisions/heartbeat_log.hpp"
#include "sim/checks/decisions/model_reader.hpp"
#include "sim/checks/decisions/records_text.hpp"
#include "sim/checks/placement/failure_log.hpp"
#include "sim/model/jobs/failures.hpp"
#include "sim/model/placement/quotas.hpp"
#include "sim/scenario/reader/step_keys.hpp"
#include "sim/scenario/verb.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

constexpr Duration sample_interval = std::chrono::seconds{2};
constexpr Duration reaction_time = std::chrono::seconds{8};

std::optional<model::Obligation> next_launch(const state::StateView& view, const schema::Job& job) {
    const auto last = view.periodic_launch(state::key_of(job));
    const auto schedule = cron::Schedule::of(job.periodic(), {});
    if (!last || !schedule || job.stop() || (job.has_parameterized_job() && !job.dispatched()))
        return std::nullopt;
    const auto due = schedule->next(WallTime{last->launch()});
    if (!due) return std::nullopt;
    model::Obligation obligation{
        "launch job " + job.id() + " after index " + std::to_string(last->modify_index()), *due};
    if (!job.periodic().prohibit_overlap()) return obligation;
    // A launch that would have overlapped is skipped, so the next one is a period away.
    std::uint64_t last_end = 0;
    for (const state::JobPtr& child : view.jobs()) {
        if (child->parent_id() != job.id()) continue;
        if (child->status() != "dead") return std::nullopt;
        last_end = std::max(last_end, child->modify_index());
    }
    // A launch can be pending again between two samples. The wait then starts anew.
    obligation.action += ", whose launches had ended at index " + std::to_string(last_end);
    for (const state::AllocationPtr& row : view.allocations()) {
        if (row->job->parent_id() == job.id() && row->server_terminal()) return std::nullopt;
    }
    obligation.grace = schedule->next(*due).value_or(*due) - *due;
    return obligation;
}

// The leader looks at its keys eight times within the rotation threshold.
model::Obligations key_obligations(const World& world, const state::StateView& view) {
    model::Obligations obligations;
    const std::optional<Duration> age = world.scenario.cluster.knobs.key_rotation;
    for (const auto& key : view.tables().of<state::RootKeys>().all()) {
        if (!age || key->state() != "prepublished") continue;
        obligations.push_back({"activate root key " + state::to_uuid(key->id()).text(),
                               WallTime{key->publish_time()},
                               {},
                               *age});
    }
    return obligations;
}

// The first open move waits for no other one.
model::Obligations move_obligations(const World& world, const model::Fleet& fleet,
                                    const state::StateView& view) {
    state::Moves::Pointer first;
    for (const auto& move : view.tables().of<state::Moves>().all()) {
        const bool is_open = move->status() == "pending" || move->status() == "moving";
        if (is_open && (!first || move->position() < first->position())) first = move;
    }
    if (!first) return {};
    const auto records =
        world.part<ModelReader>().records(view, {first->namespace_(), first->job_id()});
    if (!model::has_free_budget(fleet, records) ||
        (first->status() == "pending" && !records.waiting.empty()))
        return {};
    // "A move waits until the moves before it have freed their room in the quota."
    for (const auto& move : view.tables().of<state::Moves>().all()) {
        const state::AllocationPtr old = view.allocation(state::to_uuid(move->id()));
        const bool takes_room = old && model::has_quota(fleet, *old->job) &&
                                !old->client_terminal() &&
                                (old->server_terminal() || move->status() == "moving");
        if (first->status() == "pending" && takes_room) return {};
    }
    return {{"go on with the " + first->status() + " move of " + first->name()}};
}

// A timer retries a job whose plans were rejected or whose evaluation has failed.
bool awaits_retry(const model::JobRecords& records) {
    return std::ranges::any_of(records.waiting, [](const auto& one) {
        return one->triggered_by() == "max-plan-attempts" ||
               one->triggered_by() == "failed-follow-up";
    });
}

}  // namespace

// A leader that wrongly claims to be busy only postpones its verdict to the check "converge".
bool is_idle(const World& world, const ServerProcess& server) {
    const control::Leader* const leader = server.leader_work();
    if (leader == nullptr || server.paused(world.now()) ||
        server.view().applied_index() < server.last_index().value())
        return false;
    if (const auto& settings = server.view().scheduler_configuration();
        settings && (settings->pause_eval_broker() || settings->held()))
        return false;
    for (const auto& one : server.view().tables().derived.waiting_by_job.all()) {
        const bool is_delayed =
            one->status() == "pending" && WallTime{one->wait_until()} > world.wall(server.number());
        if (!is_delayed && !leader->blocked().knows(state::to_uuid(one->id()))) return false;
    }
    return true;
}

model::JobRecords remembered_records(const World& world, const state::StateView& view,
                                     const state::JobKey& key) {
    const auto& reader = world.part<ModelReader>();
    model::JobRecords records = reader.records(view, key);
    for (const state::AllocationPtr& row : world.part<FailureLog>().of(key)) {
        if (view.allocation(row->id) || !row->body.surge_for().empty()) continue;
        const model::Instance one = reader.instance(row);
        if (one->desired_transition().force_reschedule()) {  // that grants an attempt
            SOMETIMES("checks.forced_reschedule_collected");
            continue;
        }
        if (!model::has_attempt_left(one,
                                     std::min(model::failed_at(one), WallTime{one->modify_time()})))
            records.instances.push_back(one);
    }
    std::ranges::stable_sort(records.instances, {},
                             [](const auto& one) { return one->create_index(); });
    return records;
}

bool has_blocked_evaluation(const model::JobRecords& records) {
    return std::ranges::any_of(records.waiting,
                               [](const auto& one) { return one->status() == "blocked"; });
}

void DueChecker::poll(World& world) {
    note_clock_steps(world);
    const ServerProcess* const leader = world.now() < next_sample_ ? nullptr : world.leader();
    if (leader == nullptr || !is_modelled(world, leader->view()) || !is_idle(world, *leader))
        return;
    const state::StateView& view = leader->view();
    next_sample_ = world.now() + sample_interval;
    auto earlier = std::exchange(waits_, {});
    const std::pair epoch{leader->term(), view.table_index(state::Table::restoration_pieces)};
    if (std::exchange(epoch_, epoch) != epoch) earlier.clear();
    if (std::exchange(listed_index_, view.applied_index()) != view.applied_index())
        list_obligations(world, view);
    const auto sample = [&](const Item& item) {
        if (item.obligation.due <= world.wall(leader->number()))
            judge_wait(world, item,
                       waits_[item.obligation.action] = earlier[item.obligation.action]);
    };
    std::ranges::for_each(items_, sample);
    for (const state::NodePtr& node : view.nodes()) {
        if (node->status() == "ready" &&
            world.part<HeartbeatLog>().is_overdue(world, *leader, state::to_uuid(node->id())))
            sample(
                {"heartbeat",
                 {"notice that " + node->name() + " is silent", {}, {}, std::chrono::minutes{1}}});
    }
}

void DueChecker::step_performed(World& world, const Step& step, std::optional<std::uint32_t>) {
    if (step.verb->impact == Impact::evaluation_deletion) deletions_[step[job_key]] = world.now();
}

void DueChecker::note_clock_steps(const World& world) {
    clock_offsets_.resize(world.servers.size());
    for (Endpoint server = 0; server < world.servers.size(); ++server) {
        const Duration offset =
            world.wall(server) - first_wall_time - world.now(server).time_since_epoch();
        if (std::exchange(clock_offsets_[server], offset) != offset)
            clock_stepped_at_ = world.now();
    }
}

void DueChecker::list_obligations(World& world, const state::StateView& view) {
    items_.clear();
    const model::Fleet fleet = world.part<ModelReader>().fleet(view);
    std::set<state::JobKey> keys;
    for (const auto& [id, host] : fleet.hosts) {
        for (model::Obligation& obligation : model::obligations_of(host))
            items_.push_back({"due", std::move(obligation)});
        for (const model::Instance& one : host.live) keys.insert(state::key_of(*one.job));
    }
    for (const state::JobPtr& job : view.jobs()) {
        keys.insert(state::key_of(*job));
        if (!job->periodic().enabled()) continue;
        if (auto obligation = next_launch(view, *job))
            items_.push_back({"due", std::move(*obligation)});
    }
    for (model::Obligation& obligation : move_obligations(world, fleet, view))
        items_.push_back({"rebalance", std::move(obligation)});
    for (model::Obligation& obligation : key_obligations(world, view))
        items_.push_back({"due", std::move(obligation)});
    for (const state::JobKey& key : keys) {
        const model::JobRecords records = remembered_records(world, view, key);
        const CheckName check =
            has_blocked_evaluation(records) ? CheckName{"blocked"} : CheckName{"due"};
        world.judge(check);
        for (model::Obligation& obligation : model::obligations_of(fleet, records)) {
            if (obligation.fit.answer != model::Fit::yes) continue;
            if (awaits_retry(records)) obligation.grace += std::chrono::minutes{6};
            obligation.action += " of job " + key.id + " version " +
                                 std::to_string(records.job ? records.job->version() : 0);
            items_.push_back({check, std::move(obligation), key});
        }
    }
}

void DueChecker::judge_wait(World& world, const Item& item, int& samples) const {
    if (sample_interval * samples++ < reaction_time + item.obligation.grace) return;
    const bool may_lag = item.obligation.due != WallTime{} && clock_stepped_at_;
    const auto deletion = deletions_.find(item.job.id);
    if ((may_lag && world.excuses("clock-step", *clock_stepped_at_)) ||
        (deletion != deletions_.end() && world.excuses("deleted-evaluation", deletion->second))) {
        samples = 0;
        return;
    }
    const state::StateView& view = world.leader()->view();
    const std::string details = records_text(world.part<ModelReader>().fleet(view),
                                             remembered_records(world, view, item.job));
    world.fail(item.check, "the leader is idle, but must " + item.obligation.action + details);
}

}  // namespace drover::sim
