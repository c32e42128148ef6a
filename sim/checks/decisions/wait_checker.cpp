#include "sim/checks/decisions/wait_checker.hpp"

#include <algorithm>
#include <utility>

#include "engine/schema/request.pb.h"
#include "engine/state/rules/start_waits.hpp"
#include "engine/views/diagnosis.hpp"
#include "sim/checks/decisions/due_checker.hpp"
#include "sim/checks/decisions/model_reader.hpp"
#include "sim/model/jobs/failures.hpp"
#include "sim/model/jobs/obligations.hpp"
#include "sim/model/jobs/serving.hpp"
#include "sim/model/placement/fleet.hpp"
#include "sim/model/placement/overlap.hpp"
#include "sim/scenario/import/imported_state.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

constexpr Duration wait_sample_interval = std::chrono::seconds{2};
// The leader's watchers act within a few seconds, and have no wait meanwhile.
constexpr int unexplained_samples_max = 6;

bool has_paused_task(const model::Instance& one) {
    return one.is_live() && std::ranges::any_of(one->task_states(), [](const auto& task) {
               return task.paused() == "force_pause" || task.paused() == "scheduled_pause";
           });
}

std::string wrong_count(const model::JobRecords& records, const schema::TaskGroup& group,
                        const schema::GroupStatus& status) {
    std::int64_t serving = 0;
    bool is_paused = false;
    for (const model::Instances* list : {&records.instances, &records.surges}) {
        for (const model::Instance& one : *list) {
            if (one->task_group() != group.name()) continue;
            if (model::serves(records, one)) ++serving;
            is_paused = is_paused || has_paused_task(one);
        }
    }
    if (status.serving() != serving)
        return "counts " + std::to_string(status.serving()) + " serving instances instead of " +
               std::to_string(serving);
    if (records.job->type() != "service" || is_paused) return {};
    const bool is_down = serving == 0 && group.count() > 0;
    if (is_down == (status.down_since() != 0)) return {};
    return is_down ? "is down, and is not called down" : "is called down, but serves";
}

// Returns the work of the job that is held back without a wait.
std::vector<std::string> unexplained_work(const state::StateView& view,
                                          const model::JobRecords& records) {
    std::optional<std::vector<schema::Wait>> waits;  // most jobs never need them
    const auto has_wait = [&](auto matches) {
        if (!waits)
            waits = views::waits_of(view, state::key_of(*records.job), views::Amounts::none);
        return std::ranges::any_of(*waits, [&](const schema::Wait& wait) {
            return matches(wait) && !wait.command().empty() && wait.since() != 0;
        });
    };
    std::vector<std::string> found;
    std::map<std::string, std::int64_t> serving;
    for (const model::Instance& one : records.instances) {
        const state::NodePtr node = view.node(state::to_uuid(one->node_id()));
        const bool is_reachable = node && node->status() == "ready";
        const auto is_own = [&](const auto& wait) { return wait.allocation_id() == one->id(); };
        if (!one.is_wanted() && !one.has_ended() && is_reachable && !has_wait(is_own))
            found.push_back("the stop of " + one.text());
        if (!one.is_live() || records.group_for(one) == nullptr) continue;
        if (model::serves(records, one)) {
            ++serving[one->task_group()];
        } else if (one->next_allocation().empty() && !has_wait(is_own)) {
            found.push_back(one.text() + ", which does not serve,");
        }
        if (is_reachable && node->has_drain_strategy() && !model::leaves_last(one) &&
            !has_wait([&](const auto& wait) { return wait.node_id() == one->node_id(); }))
            found.push_back("the drain of " + one.text());
    }
    if (!records.should_run() || records.job->type() != "service") return found;
    for (const schema::TaskGroup& group : records.job->task_groups()) {
        const auto is_of_group = [&](const auto& wait) {
            return wait.group().empty() || wait.group() == group.name();
        };
        if (serving[group.name()] < group.count() && !has_wait(is_of_group))
            found.push_back("a missing instance of group " + group.name());
    }
    return found;
}

bool was_unexplained_in_import(const World& world, const state::JobKey& job,
                               const std::string& work) {
    const state::StateView& view = world.scenario.cluster.state->view;
    const model::JobRecords records = world.part<ModelReader>().records(view, job);
    return records.job && std::ranges::count(unexplained_work(view, records), work) != 0;
}

// A node shows this reason in a task event, and only an unreachable holder calls for a fence.
void check_start_waits(World& world, const state::StateView& view, const state::JobKey& key) {
    for (const state::AllocationPtr& row : view.allocations_of(key)) {
        if (row->client_status != state::ClientStatus::pending) continue;
        const auto wait = state::start_wait(view, *row);
        const auto holder = wait ? view.allocation(state::to_uuid(wait->holder_id())) : nullptr;
        if (!wait || wait->reason().contains("restored snapshot")) continue;
        const state::NodePtr node = holder ? view.node(holder->node_id) : nullptr;
        const bool is_away = !node || model::is_unreachable(node->status());
        world.judge("cause");
        if (!holder || wait->holder_node_id() != holder->node_id.raw() ||
            !wait->reason().contains(holder->body.node_name()) ||
            wait->reason().contains("unreachable") !=
                (is_away && model::disconnect_rules_of(world.part<ModelReader>().instance(holder))
                                .stops_alone))
            world.fail("cause", std::string{row->body.name()} +
                                    " gives a wrong reason for its wait: " + wait->reason());
    }
}

void check_serving(World& world, const state::StateView& view, const model::JobRecords& records) {
    // A stopped job desires no instance, so it is never down.
    if (records.job->stop()) return;
    const views::Diagnosis diagnosis = views::diagnose(view, records.job, views::Amounts::none);
    for (const schema::TaskGroup& group : records.job->task_groups()) {
        world.judge("serving");
        const std::string wrong = wrong_count(records, group, diagnosis.groups.at(group.name()));
        if (!wrong.empty())
            world.fail("serving", "group " + records.job->id() + "." + group.name() + " " + wrong);
    }
}

}  // namespace

void WaitChecker::poll(World& world) {
    const auto is_earlier = [](const ServerProcess& one) { return !one.release().empty(); };
    if (std::ranges::any_of(world.servers, is_earlier)) has_had_earlier_release_ = true;
    const ServerProcess* const leader = world.now() < next_sample_ ? nullptr : world.leader();
    // The waits are today's reading of the rules, which an earlier leader does not follow.
    if (leader == nullptr || is_earlier(*leader) || !world.scenario.checks.model ||
        !is_idle(world, *leader))
        return;
    next_sample_ = world.now() + wait_sample_interval;
    const state::StateView& view = leader->view();
    update_unexplained(world, view);
    for (auto& [job, all] : unexplained_) {
        for (auto& [work, samples] : all) {
            if (++samples != unexplained_samples_max + 1) continue;
            if (is_as_imported(world, view, job) && was_unexplained_in_import(world, job, work)) {
                world.omit("imported-waits", {0, 1});
                continue;
            }
            return world.fail("missing-work",
                              "job " + job.id + ": " + work + " has no wait that explains it");
        }
    }
}

void WaitChecker::update_unexplained(World& world, const state::StateView& view) {
    std::map<state::JobKey, Unexplained> earlier;
    std::set<state::JobKey> open;
    if (std::exchange(listed_index_, view.applied_index()) != view.applied_index()) {
        earlier = std::exchange(unexplained_, {});
        for (const auto& [job, all] : earlier) open.insert(job);
        std::set<state::JobKey> keys;
        for (const state::JobPtr& job : view.jobs()) {
            if (!views::is_parent(*job)) keys.insert(state::key_of(*job));
        }
        rounds_.restart(std::move(keys));
    }
    rounds_.go_on(world.part<Sampler>(), open, [&](const state::JobKey& key, bool goes_first) {
        return world.part<ModelReader>().sample(world, "waiting-jobs", goes_first, [&] {
            const model::JobRecords records = world.part<ModelReader>().records(view, key);
            world.judge("missing-work");
            for (const std::string& work : unexplained_work(view, records))
                unexplained_[key][work] = earlier[key][work];
            check_serving(world, view, records);
            check_start_waits(world, view, key);
            return 50 + 30 * records.instances.size();
        });
    });
}

void WaitChecker::agent_step_begins(World& world, const NodeProcess&,
                                    std::span<const client::Input> inputs) {
    if (!world.scenario.checks.model) return;
    const auto& sampler = world.part<Sampler>();
    for (const client::Input& input : inputs) {
        const auto* const received = std::get_if<client::ResponseReceived>(&input);
        if (received == nullptr) continue;
        const schema::AllocationList& list = received->response->allocations();
        Tally::Share share;
        for (const schema::Allocation& row : list.allocations()) {
            const bool is_judged = !world.scenario.large || sampler.touches_job(row.job_id());
            ++(is_judged ? share.judged : share.omitted);
            if (!is_judged) continue;
            const schema::TaskGroup* const group = model::listed_group(list.jobs(), row);
            if (group == nullptr) continue;
            const bool forbids = model::forbids_overlap(*group);
            const bool is_extra = !row.surge_for().empty() ||
                                  (row.deployment_status().canary() && group->has_migrate());
            NameRights& rights =
                rights_.try_emplace(state::to_uuid(row.id()), NameRights{true}).first->second;
            rights.may_overlap &=
                !forbids && (is_extra || model::allows_overlap(*group, list.allow_overlap()));
            rights.forbids_overlap |= forbids;
        }
        if (!list.allocations().empty()) world.omit("name-waits", share);
        // A list of changes does not name the allocations whose default has been taken back.
        if (list.has_origin() && std::exchange(has_default_, list.allow_overlap()) && !has_default_)
            rights_.clear();
    }
}

void WaitChecker::agent_stepped(World& world, const NodeProcess& node,
                                std::span<const client::Effect> effects) {
    if (has_had_earlier_release_ || !node.release().empty() || rights_.empty()) return;
    for (const client::Effect& effect : effects) {
        const auto* const sent = std::get_if<client::SendRequest>(&effect);
        if (sent == nullptr) continue;
        for (const auto& report : sent->request->update_allocations().allocations()) {
            if (report.task_states().empty() || report.task_states(0).events().empty()) continue;
            const schema::TaskEvent& last = *report.task_states(0).events().rbegin();
            const bool awaits_name = last.message().contains("holds the name") ||
                                     last.message().contains("to end on node");
            const auto holder =
                std::ranges::find(last.details(), "holder", &schema::StringPair::key);
            if (awaits_name && holder != last.details().end())
                judge_name_wait(world, state::to_uuid(report.id()),
                                Uuid::from_text(holder->value()).value_or(Uuid{}));
        }
    }
}

void WaitChecker::judge_name_wait(World& world, const Uuid& waiter, const Uuid& holder) const {
    const auto own = rights_.find(waiter), theirs = rights_.find(holder);
    if (own == rights_.end() || theirs == rights_.end()) return;
    world.judge("needless-wait");
    if (own->second.may_overlap && !theirs->second.forbids_overlap)
        world.fail("needless-wait", "allocation " + waiter.text() +
                                        " may run beside others of its " +
                                        "name, but waits for the end of " + holder.text());
}

}  // namespace drover::sim
