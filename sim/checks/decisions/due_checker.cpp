#include "sim/checks/decisions/due_checker.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "engine/base/sometimes.hpp"
#include "engine/control/leader/leader.hpp"
#include "engine/schema/autopilot.pb.h"
#include "engine/schema/periodic_launch.pb.h"
#include "engine/schema/scheduler_configuration.pb.h"
#include "engine/schema/variable.pb.h"
#include "engine/state/features.hpp"
#include "sim/checks/decisions/heartbeat_log.hpp"
#include "sim/checks/decisions/model_reader.hpp"
#include "sim/checks/decisions/plan_checker.hpp"
#include "sim/checks/decisions/records_text.hpp"
#include "sim/checks/placement/failure_log.hpp"
#include "sim/model/cron.hpp"
#include "sim/model/jobs/failures.hpp"
#include "sim/model/placement/quotas.hpp"
#include "sim/scenario/import/imported_state.hpp"
#include "sim/scenario/reader/step_keys.hpp"
#include "sim/scenario/verb.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

constexpr Duration sample_interval = std::chrono::seconds{2};
constexpr Duration reaction_time = std::chrono::seconds{8};

std::optional<model::Obligation> next_launch(const state::StateView& view, const schema::Job& job) {
    const auto last = view.periodic_launch(state::key_of(job));
    if (!last || !model::launches_by_time(job)) return std::nullopt;
    const auto due = model::launch_after(job.periodic(), WallTime{last->launch()});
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
    obligation.grace = model::launch_after(job.periodic(), *due).value_or(*due) - *due;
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

// "Autopilot removes a dead server after a minute." One dead voter among three or more may go.
std::optional<model::Obligation> dead_server_obligation(const World& world,
                                                        const ServerProcess& leader) {
    const state::StateView& view = leader.view();
    const auto settings = view.find<state::AutopilotSettings>(state::OnlyRow::only);
    const std::size_t voters = leader.conf().voters.size();
    if (view.feature_level() < state::newest_level || voters < 3 ||
        (settings && (!settings->cleanup_dead_servers() || voters <= settings->min_quorum())))
        return std::nullopt;
    for (const ServerProcess& server : world.servers) {
        if (!server.runs() && leader.conf().votes(server.raft_id()))
            return model::Obligation{
                // The minute begins again if the server has run in between, however briefly.
                "remove the dead server " + std::to_string(server.number() + 1) +
                    " in incarnation " + std::to_string(server.incarnation()),
                {},
                {},
                std::chrono::seconds{80}};
    }
    return std::nullopt;
}

// A timer retries a job whose plans were rejected or whose evaluation has failed.
bool awaits_retry(const model::JobRecords& records) {
    return std::ranges::any_of(records.waiting, [](const auto& one) {
        return one->triggered_by() == "max-plan-attempts" ||
               one->triggered_by() == "failed-follow-up";
    });
}

std::string action_text(const model::Obligation& obligation, const state::JobKey& key,
                        const model::JobRecords& records) {
    return obligation.action + " of job " + key.id + " version " +
           std::to_string(records.job ? records.job->version() : 0);
}

// The real cluster may have lacked something that an import leaves out, such as Consul.
bool was_due_in_import(const World& world, const state::JobKey& key, const std::string& action) {
    const ImportedState& imported = *world.scenario.cluster.state;
    const auto& reader = world.part<ModelReader>();
    const model::JobRecords records = reader.records(imported.view, key);
    return std::ranges::any_of(
        model::obligations_of(reader.fleet(imported.view), records), [&](const auto& one) {
            return one.due <= imported.time && action_text(one, key, records) == action;
        });
}

bool may_schedule(const World& world, const ServerProcess& server) {
    const auto& settings = server.view().scheduler_configuration();
    return server.leader_work() != nullptr && !server.paused(world.now()) &&
           server.view().applied_index() >= server.last_index().value() &&
           !(settings && (settings->pause_eval_broker() || settings->held()));
}

}  // namespace

// A leader that wrongly claims to be busy only postpones its verdict to the check "converge".
bool is_idle(const World& world, const ServerProcess& server) {
    if (!may_schedule(world, server)) return false;
    const control::Leader* const leader = server.leader_work();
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
        model::Instance one = reader.instance(row);
        // A restore onto a shorter log has lowered the job's indexes since.
        if (records.job && records.job->create_index() < one.job->create_index()) {
            auto job = std::make_shared<schema::Job>(*one.job);
            job->set_create_index(records.job->create_index());
            one.job = std::move(job);
        }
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

bool is_as_imported(const World& world, const state::StateView& view, const state::JobKey& key) {
    const auto& imported = world.scenario.cluster.state;
    if (!imported || (!imported->view.job(key) && imported->view.allocations_of(key).empty()))
        return false;
    return std::ranges::none_of(view.evaluations_of(key), [&](const auto& evaluation) {
        return evaluation->create_index() > world.imported_index();
    });
}

bool has_blocked_evaluation(const model::JobRecords& records) {
    return std::ranges::any_of(records.waiting,
                               [](const auto& one) { return one->status() == "blocked"; });
}

void DueChecker::poll(World& world) {
    note_clock_steps(world);
    const ServerProcess* const leader = world.now() < next_sample_ ? nullptr : world.leader();
    if (leader == nullptr || !world.scenario.checks.model) return;
    if (!leader->release().empty()) {
        next_sample_ = world.now() + sample_interval;
        return world.omit("leaders-of-releases", {0, 1});
    }
    if (!is_idle(world, *leader)) return check_workers(world, *leader);
    unplanned_.reset();
    world.omit("leaders-of-releases", {1, 0});
    const state::StateView& view = leader->view();
    next_sample_ = world.now() + sample_interval;
    auto earlier = std::exchange(waits_, {});
    const std::pair epoch{leader->term(), view.table_index(state::Table::restoration_pieces)};
    if (std::exchange(epoch_, epoch) != epoch) {
        earlier.clear();
        // New servers have a shorter log, which may reach the same index with another state.
        if (std::exchange(listed_index_, 0) == view.applied_index())
            SOMETIMES("checks.new_state_at_listed_index");
    }
    update_items(world, view);
    const auto sample = [&](const Item& item) {
        if (item.obligation.due <= world.wall(leader->number()))
            judge_wait(world, item,
                       waits_[item.obligation.action] = earlier[item.obligation.action]);
    };
    for (const auto& [job, items] : items_) std::ranges::for_each(items, sample);
    if (auto obligation = dead_server_obligation(world, *leader))
        sample({"due", std::move(*obligation)});
    for (const state::NodePtr& node : view.nodes()) {
        if (node->status() == "ready" &&
            world.part<HeartbeatLog>().is_overdue(world, *leader, state::to_uuid(node->id())))
            sample(
                {"heartbeat",
                 {"notice that " + node->name() + " is silent", {}, {}, std::chrono::minutes{1}}});
    }
}

// A leader that plans nothing and writes nothing must not leave an evaluation pending.
void DueChecker::check_workers(World& world, const ServerProcess& leader) {
    auto& plans = world.part<PlanChecker>();
    if (!may_schedule(world, leader) || plans.is_planning(leader)) return unplanned_.reset();
    const Instant now = world.now(leader.number());
    const std::pair epoch{leader.term(), leader.incarnation()};
    for (const auto& one : leader.view().tables().derived.waiting_by_job.all()) {
        if (one->status() != "pending" || one->wait_until() != 0 || one->wait() != 0) continue;
        if (!unplanned_ || unplanned_->evaluation != one->id() || unplanned_->epoch != epoch)
            unplanned_ = {one->id(), epoch, now};
        world.judge("due");
        const Duration overdue = now - unplanned_->since - reaction_time;
        if (overdue < Duration{}) return;
        // The broker retries after a delay if the log has refused a plan, and keeps the job's
        // place.
        const state::JobKey job{one->namespace_(), one->job_id()};
        const bool is_retried =
            plans.has_failed_plan(job) ||
            std::ranges::any_of(leader.view().waiting_evaluations_of(job), [&](const auto& other) {
                return plans.committed().has_plan(other->id());
            });
        if (is_retried && world.excuses("retry-timer", world.now() - overdue)) return;
        return world.fail("due", "the scheduler is idle, but must plan the " + one->triggered_by() +
                                     " evaluation of job " + one->job_id());
    }
    unplanned_.reset();
}

void DueChecker::step_performed(World& world, const Step& step, std::optional<std::uint32_t>) {
    if (step.verb->impact == Impact::evaluation_deletion) deletions_[step[job_key]] = world.now();
}

void DueChecker::note_clock_steps(const World& world) {
    clock_offsets_.resize(world.servers.size());
    for (Endpoint server = 0; server < world.servers.size(); ++server) {
        const Duration offset =
            (world.wall(server) - world.wall()) - (world.now(server) - world.now());
        if (std::exchange(clock_offsets_[server], offset) != offset)
            clock_stepped_at_ = world.now();
    }
}

void DueChecker::update_items(World& world, const state::StateView& view) {
    const bool has_changed = listed_index_ != view.applied_index();
    if (!has_changed && rounds_.is_complete()) return;
    std::set<state::JobKey> open;
    for (const auto& [job, items] : items_) {
        if (std::ranges::any_of(
                items, [&](const Item& one) { return one.obligation.due <= world.wall(); }))
            open.insert(job);
    }
    if (has_changed) items_.clear();
    auto& sampler = world.part<Sampler>();
    const auto& reader = world.part<ModelReader>();
    model::Fleet fleet;
    const bool has_fleet = reader.sample(world, "due-jobs", sampler.touches_anything(), [&] {
        const auto& touched = sampler.touched_nodes();
        fleet = reader.sampled_fleet(world, view, {touched.begin(), touched.end()});
        if (has_changed) list_for_cluster(world, view, fleet);
        return view.tables().of<state::Jobs>().size() * 5;
    });
    if (!has_fleet) return;
    rounds_.go_on(sampler, open, [&](const state::JobKey& job, bool goes_first) {
        return reader.sample(world, "due-jobs", goes_first,
                             [&] { return list_for_job(world, view, fleet, job); });
    });
}

void DueChecker::list_for_cluster(World& world, const state::StateView& view,
                                  const model::Fleet& fleet) {
    listed_index_ = view.applied_index();
    std::vector<Item>& items = items_[{}];
    std::set<state::JobKey> keys;
    for (const state::JobPtr& job : view.jobs()) keys.insert(state::key_of(*job));
    for (const model::Host& host : fleet.hosts) {
        for (model::Obligation& obligation : model::obligations_of(host))
            items.push_back({"due", std::move(obligation)});
        for (const model::Instance& one : host.live) keys.insert(state::key_of(*one.job));
    }
    rounds_.restart(std::move(keys));
    for (model::Obligation& obligation : move_obligations(world, fleet, view))
        items.push_back({"rebalance", std::move(obligation)});
    for (model::Obligation& obligation : key_obligations(world, view))
        items.push_back({"due", std::move(obligation)});
}

std::size_t DueChecker::list_for_job(World& world, const state::StateView& view,
                                     const model::Fleet& fleet, const state::JobKey& key) {
    const model::JobRecords records = remembered_records(world, view, key);
    std::size_t work = 50 + 10 * records.instances.size();
    if (records.job && records.job->periodic().enabled()) {
        if (auto obligation = next_launch(view, *records.job))
            items_[key].push_back({"due", std::move(*obligation)});
        if (records.job->periodic().prohibit_overlap())
            work += view.tables().of<state::Allocations>().size();
    }
    const CheckName check =
        has_blocked_evaluation(records) ? CheckName{"blocked"} : CheckName{"due"};
    world.judge(check);
    if (records.job && model::is_per_node(*records.job)) work += 5 * fleet.hosts.size();
    for (auto& obligation : model::obligations_of(model::with_job(fleet, records), records)) {
        if (obligation.fit.answer != model::Fit::yes) work += 10 * fleet.hosts.size();
        if (world.omits("unknown-fit", obligation.fit.answer == model::Fit::unknown) ||
            obligation.fit.answer == model::Fit::no)
            continue;
        obligation.action = action_text(obligation, key, records);
        items_[key].push_back({check, std::move(obligation), key, awaits_retry(records)});
    }
    return work;
}

void DueChecker::judge_wait(World& world, const Item& item, Wait& wait) const {
    const Duration overdue =
        sample_interval * wait.samples++ - reaction_time - item.obligation.grace;
    if (overdue < Duration{} || wait.is_imported) return;
    if (item.awaits_retry && world.excuses("retry-timer", world.now() - overdue)) return;
    const bool may_lag = item.obligation.due != WallTime{} && clock_stepped_at_;
    const auto deletion = deletions_.find(item.job.id);
    if ((may_lag && world.excuses("clock-step", *clock_stepped_at_)) ||
        (deletion != deletions_.end() && world.excuses("deleted-evaluation", deletion->second))) {
        wait.samples = 0;
        return;
    }
    wait.is_imported = is_as_imported(world, world.leader()->view(), item.job) &&
                       was_due_in_import(world, item.job, item.obligation.action);
    if (wait.is_imported) return world.omit("imported-waits", {0, 1});
    const state::StateView& view = world.leader()->view();
    const std::string details = records_text(world.part<ModelReader>().fleet_of_quotas(view),
                                             remembered_records(world, view, item.job));
    world.fail(item.check, "the leader is idle, but must " + item.obligation.action + details);
}

}  // namespace drover::sim
