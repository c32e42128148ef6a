#include "sim/tools/what_if/what_if.hpp"

#include <span>
#include <tuple>

#include "engine/migration/release_effects.hpp"
#include "engine/scheduler/rebalance/rebalance.hpp"
#include "engine/schema/request.pb.h"
#include "engine/state/rules/group_index.hpp"
#include "engine/state/rules/serving.hpp"
#include "engine/views/causes/words.hpp"
#include "engine/views/waits/holder_waits.hpp"
#include "sim/run/assembly.hpp"
#include "sim/scenario/reader/imported_cluster.hpp"
#include "sim/script/workloads/job_builder.hpp"
#include "sim/tools/what_if/readers.hpp"
#include "sim/tools/what_if/rollback.hpp"
#include "sim/tools/what_if/verdict.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

constexpr Duration calm_time = std::chrono::seconds{5};
constexpr Duration election_time = std::chrono::seconds{3};
constexpr Duration change_timeout = std::chrono::seconds{30};
// Without a quorum, only `stop_on_client_after` still changes anything.
constexpr Duration time_without_quorum = std::chrono::minutes{1};
// Of many cases, only the worst get more than one seed.
constexpr std::size_t all_seeds_cases_max = 20, repeated_cases = 5;

// A template restarts it, or its checks have not passed since it started.
bool is_restarting(const state::StateView& view, const state::AllocationRow& row,
                   const schema::TaskGroup& group) {
    if (row.job->type().ends_with("batch") || always_fails_checks(group) || state::is_paused(row))
        return false;
    return row.body.restart_wish() != 0 || !state::serves(view.tables(), row) ||
           (row.body.task_states_contain("Waiting for shutdown delay") &&
            std::ranges::any_of(row.body.task_states(),
                                [](const auto& task) { return leaving_since(task).has_value(); }));
}

// A stop kills a prestart task, but waits for a poststop one.
bool runs_hanging_hook(const World& world, const state::AllocationRow& row) {
    if (row.client_terminal() || row.body.create_index() > world.imported_index()) return false;
    const state::AllocationPtr imported = world.scenario.cluster.state->view.allocation(row.id);
    const auto runs_in = [](const state::AllocationRow& one, const schema::Task& task) {
        return std::ranges::any_of(one.body.task_states(), [&](const auto& state) {
            return state.task() == task.name() && state.state() == "running";
        });
    };
    const schema::TaskGroup& group = *state::indexed_group(row.job, row.body.task_group());
    return std::ranges::any_of(group.tasks(), [&](const schema::Task& task) {
        return hangs_today(task) && imported && runs_in(*imported, task) && runs_in(row, task) &&
               (!row.server_terminal() || task.lifecycle().hook() == "poststop");
    });
}

bool awaits_hanging_hook(const World& world, const state::StateView& view,
                         const state::AllocationRow& row) {
    const auto wait = views::holder_wait(view, row);
    const auto is_its_holder = [&](const state::AllocationPtr& one) {
        return one->body.name() == row.body.name() && runs_hanging_hook(world, *one);
    };
    return wait && wait->needs_operator &&
           std::ranges::any_of(view.allocations_of(state::job_of(row)), is_its_holder);
}

bool is_starting_or_stopping(const World& world, const state::StateView& view,
                             const state::AllocationRow& row) {
    if (row.client_terminal() || row.client_status == state::ClientStatus::unknown) return false;
    if (row.body.modify_index() <= world.imported_index()) return false;
    if (!view.node(row.node_id) || world.node_with_id(row.node_id).lost()) return false;
    if (runs_hanging_hook(world, row)) return false;
    if (row.server_terminal()) return true;
    const schema::TaskGroup& group = *state::indexed_group(row.job, row.body.task_group());
    if (std::ranges::any_of(group.tasks(), &schema::Task::has_schedule) || always_crashes(group) ||
        (!awaited_variable(group).empty() && row.body.task_states_contain("Missing: ")))
        return false;
    if (awaits_hanging_hook(world, view, row)) return false;
    if (is_restarting(view, row, group)) return true;
    const auto is_pending = [&](const schema::TaskState& task) {
        const auto spec = std::ranges::find(group.tasks(), task.task(), &schema::Task::name);
        return task.state() == "pending" && task.paused().empty() && spec != group.tasks().end() &&
               !spec->has_lifecycle();
    };
    return row.client_status == state::ClientStatus::pending ||
           (row.body.task_states_contain("pending") &&
            std::ranges::any_of(row.body.task_states(), is_pending)) ||
           (!row.body.deployment_id().empty() && !row.body.deployment_status().has_healthy() &&
            group.update().health_check() != "manual");
}

// Periodic launches never end, so they do not count. Only the allocations that `matter` do.
bool has_work_before(const World& world, const state::StateView& view, WallTime end,
                     const std::function<bool(const state::AllocationRow&)>& matters) {
    const auto is_launch = [&](const state::JobPtr& job) {
        return job && !job->parent_id().empty() && job->create_index() > world.imported_index();
    };
    const auto& settings = view.scheduler_configuration();
    const bool is_paused = settings && (settings->pause_eval_broker() || settings->held());
    for (const auto& one : view.tables().derived.waiting_by_job.all()) {
        const state::JobPtr job = view.job({one->namespace_(), one->job_id()});
        const bool retries_for_ever = job && one->wait_until() != 0 &&
                                      std::ranges::any_of(job->task_groups(), always_crashes);
        if (!is_paused && one->status() == "pending" && WallTime{one->wait_until()} < end &&
            !is_launch(job) && !retries_for_ever)
            return true;
    }
    for (const auto& row : view.allocations()) {
        if (!is_launch(row->job) && matters(*row) && is_starting_or_stopping(world, view, *row))
            return true;
    }
    for (const auto& move : view.tables().of<state::Moves>().all()) {
        if (move->status() == "moving") return true;
    }
    return false;
}

// A deployment that makes no progress may still fail, and revert its job.
bool has_deadline_before(const auto& deployments, WallTime end) {
    for (const auto& deployment : deployments) {
        for (const schema::DeploymentState& group : deployment->task_groups()) {
            const bool awaits_operator = !group.promoted() && group.desired_canaries() > 0 &&
                                         group.healthy_allocs() >= group.desired_canaries();
            if (group.healthy_allocs() >= group.desired_total()) continue;
            // Without a progress deadline, it fails with the first unhealthy allocation.
            const bool may_fail = group.require_progress_by() != 0
                                      ? WallTime{group.require_progress_by()} < end
                                      : group.progress_deadline() == 0 &&
                                            group.placed_allocs() > group.healthy_allocs();
            if (deployment->status() == "running" && !awaits_operator && may_fail) return true;
        }
    }
    return false;
}

class CaseRun {
public:
    CaseRun(World& world, const WhatIfCase& changes, std::function<void(Duration)> progress)
        : world_{world}, changes_{changes}, progress_{std::move(progress)}, began_{world.now()} {}

    // Returns false if the cluster is still busy after that time.
    bool settle(Duration limit) {
        const WallTime end = world_.wall() + limit;
        for (Instant busy_at = world_.now(); world_.wall() < end && !world_.failure();) {
            pass_a_second();
            const ServerProcess* const leader = world_.leader();
            if (leader == nullptr || is_busy(leader->view(), end)) busy_at = world_.now();
            if (world_.now() - busy_at < calm_time) continue;
            if (!promote_canaries()) return true;
            busy_at = world_.now();
        }
        return false;
    }

    // A job's change meets its rollout as it is now, so that rollout must not end in the warm-up.
    void pause_rollouts(const WhatIf& what_if) {
        for (const state::JobKey& job : what_if.cases.front().changed_jobs) {
            const auto deployment = what_if.state->view.latest_deployment(job);
            if (!deployment || deployment->status() != "running") continue;
            while (world_.leader() == nullptr && world_.now() < began_ + change_timeout)
                world_.advance();
            // It may have ended at once, as it would have in the real cluster.
            std::ignore = update_deployment(*deployment, schema::UpdateDeploymentRequest::PAUSE);
        }
    }

    Result<WhatIfOutcome> run(const WhatIf& what_if) {
        const state::StateView before = world_.leader()->view();
        world_.part<Instances>().reset(world_, before, what_if.stuck);
        begin_to_observe(before);
        outcome_.change = views::listed(changes_.texts);
        const Quorum quorum = quorum_after(what_if, changes_);
        outcome_.servers = quorum.servers;
        outcome_.servers_left = quorum.left;
        // A drain without a deadline is overdue at the horizon.
        const Duration drain_time =
            what_if.drain_deadline == Duration{} ? what_if.horizon : what_if.drain_deadline;
        if (drain_time > Duration{}) overdue_at_ = began_ + drain_time - std::chrono::seconds{2};
        for (const auto& text : changes_.texts) note(text);
        std::vector<server::RequestPtr> requests = changes_.requests;
        for (const std::uint32_t node : changes_.drained_nodes)
            requests.push_back(
                drain_request({}, world_.nodes[node].id(),
                              {true, what_if.drain_deadline, what_if.ignores_system_jobs}));
        // Only a job file may meet the pause of the warm-up. A refusal would otherwise name it.
        const auto others =
            std::ranges::stable_partition(requests, &schema::Request::has_register_job);
        if (auto sent = send_all({requests.begin(), others.begin()}); !sent)
            return tl::unexpected{sent.error()};
        resume_rollouts(what_if);
        if (auto sent = send_all(others); !sent) return tl::unexpected{sent.error()};
        change_machines(quorum);
        outcome_.has_settled =
            settle(outcome_.keeps_quorum() ? what_if.horizon : time_without_quorum);
        if (outcome_.has_settled && outcome_.keeps_quorum() && !changes_.rebalance_goals.empty()) {
            if (auto started = rebalance(); !started) return tl::unexpected{started.error()};
            outcome_.has_settled = settle(what_if.horizon);
        }
        if (world_.failure()) return fail(Errc::internal, world_.failure()->message);
        // Nothing ends a stalled drain without a deadline.
        outcome_.has_settled |= is_stalled_ && what_if.drain_deadline == Duration{};
        outcome_.time = world_.now() - began_;
        outcome_.waits = waits_.longest(world_.now());
        world_.part<Instances>().note_stop_orders(world_);
        const ServerProcess* const server = world_.most_advanced();
        judge_case({what_if, changes_, world_.part<Instances>(), before,
                    server != nullptr ? server->view() : before, began_, world_.now(), overdue_,
                    is_stalled_, obstacles_},
                   outcome_);
        if (changes_.releases && server != nullptr)
            outcome_.release = migration::release_effects(what_if.state->view, server->view());
        if (!promoted_.empty())
            outcome_.assumptions.emplace_back("Healthy canaries are promoted at once.");
        return outcome_;
    }

private:
    // An event gets the start of the second in which it happened, so it precedes its effects.
    void note(std::string text) {
        outcome_.events.emplace_back(second_began_ - began_, std::move(text));
    }

    Result<void> send(const server::RequestPtr& change) {
        auto request = std::make_shared<schema::Request>(*change);
        request->set_request_id(Uuid::mint(world_.wall(), request_ids_).raw());
        std::optional<Answer> answer;
        world_.requests.ask(world_, std::nullopt, world_.most_advanced()->number(), request,
                            change_timeout, [&](World&, const Answer& given) { answer = given; });
        while (!answer) world_.advance();
        if (!answer->response) return fail(Errc::internal, "the simulated servers do not answer");
        if (!answer->response->has_failure()) return {};
        return fail(Errc::invalid_argument, "the servers would refuse the change: " +
                                                answer->response->failure().message());
    }

    Result<void> send_all(std::span<const server::RequestPtr> requests) {
        for (const auto& request : requests) {
            if (auto sent = send(request); !sent) return sent;
        }
        return {};
    }

    Result<void> update_deployment(const schema::Deployment& deployment,
                                   schema::UpdateDeploymentRequest::Action action) {
        auto request = std::make_shared<schema::Request>();
        request->set_namespace_(deployment.namespace_());
        request->mutable_update_deployment()->set_deployment_id(deployment.id());
        request->mutable_update_deployment()->set_action(action);
        return send(request);
    }

    // A new version cancels the paused deployment instead.
    void resume_rollouts(const WhatIf& what_if) {
        for (const state::JobKey& key : changes_.changed_jobs) {
            const auto deployment = what_if.state->view.latest_deployment(key);
            const state::JobPtr job = world_.leader()->view().job(key);
            if (deployment && deployment->status() == "running" && job &&
                job->version() == deployment->job_version())
                std::ignore =
                    update_deployment(*deployment, schema::UpdateDeploymentRequest::RESUME);
        }
    }

    Result<void> rebalance() {
        schema::RebalanceQuery query;
        for (const std::string& goal : changes_.rebalance_goals) query.add_goals(goal);
        return scheduler::plan_rebalance(world_.leader()->view(), query)
            .and_then([&](const schema::Rebalance& plan) {
                note("the rebalance has " + views::counted(plan.moves_size(), "move"));
                auto request = std::make_shared<schema::Request>();
                *request->mutable_start_rebalance() = plan;
                return plan.moves().empty() ? Result<void>{} : send(request);
            });
    }

    void change_machines(const Quorum& quorum) {
        for (const auto& node : changes_.new_nodes) world_.add_node(node).start(world_);
        for (const std::uint32_t node : changes_.lost_nodes) {
            world_.part<Instances>().forget_tasks_on(world_, world_.nodes[node]);
            world_.nodes[node].lose(world_);
        }
        if (!outcome_.keeps_quorum()) return world_.freeze(0);
        awaits_election_ = quorum.loses_leader;
        if (!awaits_election_) return;
        world_.servers[0].crash(world_, Persist::all);
        world_.after(election_time, [](World& later) { later.servers[0].start(later); });
    }

    // Returns whether the servers have accepted a promotion.
    bool promote_canaries() {
        const std::size_t count = promoted_.size();
        for (const state::JobKey& job : changes_.changed_jobs) {
            const auto deployment = world_.leader()->view().latest_deployment(job);
            const auto awaits = [](const auto& one) {
                return one.desired_canaries() > 0 && !one.promoted();
            };
            if (!deployment || promoted_.contains(job) ||
                std::ranges::none_of(deployment->task_groups(), awaits))
                continue;
            if (!update_deployment(*deployment, schema::UpdateDeploymentRequest::PROMOTE)) continue;
            promoted_.insert(job);
            note("the canaries of " + job_label(job) + " are promoted");
        }
        return promoted_.size() > count;
    }

    void begin_to_observe(const state::StateView& view) {
        began_index_ = view.applied_index();
        for (const state::JobPtr& job : view.jobs()) template_delays_.add(*job);
        for (const auto& request : changes_.requests)
            template_delays_.add(request->register_job().job());
        template_delays_.observe(view, world_.now());
        affected_ = changes_.changed_jobs;
        for (const std::uint32_t node : changes_.drained_nodes) {
            for (const auto& row : view.allocations_on(world_.nodes[node].id())) {
                if (!row->terminal()) affected_.insert(state::job_of(*row));
            }
        }
    }

    // What was starting or stopping before the change may never end, and need not for this case.
    [[nodiscard]] bool has_work(const state::StateView& view, WallTime end) const {
        return has_work_before(world_, view, end, [&](const state::AllocationRow& row) {
            return row.body.create_index() > began_index_ ||
                   row.body.modify_index() > began_index_ || affected_.contains(state::job_of(row));
        });
    }

    void note_waits(const state::StateView& view) {
        constexpr std::size_t small_cluster_nodes_max = 50;
        const std::chrono::seconds pause{world_.nodes.size() <= small_cluster_nodes_max ? 1 : 10};
        if (began_index_ == 0 || sampled_index_ == view.applied_index() ||
            world_.now() < next_sample_at_)
            return;
        sampled_index_ = view.applied_index();
        next_sample_at_ = world_.now() + pause;
        for (const auto& [job, history] : world_.part<Instances>().all()) {
            if (history.has_changed) affected_.insert(job);
        }
        waits_.sample(view, affected_, world_.now());
    }

    // Call this only while nothing else moves. A revert removes each obstacle, so it is noted here.
    bool awaits_deadlines(const state::StateView& view, WallTime end) {
        bool awaits = false;
        for (const auto& request : changes_.requests) {
            // A scaled version stays the stable one, so nothing reverts it.
            if (!request->has_register_job()) continue;
            const state::JobKey key = state::key_of(request->register_job().job());
            if (!has_deadline_before(view.deployments_of(key), end)) continue;
            const state::JobPtr job = view.job(key);
            const auto is_manual = [](const schema::TaskGroup& group) {
                return group.update().health_check() == "manual";
            };
            const bool is_broken = changes_.broken_jobs.contains(key);
            if (!is_broken && (!job || std::ranges::any_of(job->task_groups(), is_manual)))
                continue;
            awaits = true;
            const auto has_failed = [&](const auto& one) {
                return one->status() == "failed" && one->modify_index() > began_index_;
            };
            if (has_tried_broken_version(view, key) ||
                std::ranges::any_of(view.deployments_of(key), has_failed))
                continue;
            if (std::string text = obstacle_of(view, key); !text.empty())
                obstacles_[key] = std::move(text);
        }
        return awaits;
    }

    bool is_busy(const state::StateView& view, WallTime end) {
        if (overdue_at_ && world_.now() >= *overdue_at_) note_overdue_jobs(view, end);
        note_waits(view);
        if (std::exchange(seen_index_, view.applied_index()) != view.applied_index()) {
            template_delays_.observe(view, world_.now());
            was_busy_ = !knows_changes(view) || has_work(view, end) ||
                        (changes_.releases && has_deadline_before(view.deployments(), end)) ||
                        awaits_deadlines(view, end);
        }
        return was_busy_ || !template_delays_.are_over(world_.now());
    }

    void note_overdue_jobs(const state::StateView& view, WallTime end) {
        overdue_at_.reset();
        for (const std::uint32_t node : changes_.drained_nodes) {
            for (const auto& row : view.allocations_on(world_.nodes[node].id())) {
                if (!row->terminal() && row->job->type() != "system")
                    overdue_.insert(state::job_of(*row));
            }
        }
        is_stalled_ = !overdue_.empty() && !has_work(view, end);
    }

    void pass_a_second() {
        second_began_ = world_.now();
        const Instant end = world_.now() + std::chrono::seconds{1};
        world_.at(end, [](World&) {});
        while (world_.has_future() && world_.next_event_at() <= end) world_.advance();
        if (world_.leader() != nullptr && std::exchange(awaits_election_, false))
            note("the servers have a new leader");
        progress_(world_.now() - began_);
    }

    bool knows_changes(const state::StateView& view) {
        const auto is_ready = [&](const Uuid& id) {
            const state::NodePtr node = view.node(id);
            return node && node->status() == "ready";
        };
        const auto noticed = std::ranges::count_if(
            changes_.lost_nodes, [&](auto node) { return !is_ready(world_.nodes[node].id()); });
        if (noticed != std::exchange(noticed_, noticed))
            note("the servers have noticed the loss of " + views::counted(noticed, "node"));
        const auto is_draining = [&](std::uint32_t number) {
            const state::NodePtr node = view.node(world_.nodes[number].id());
            return node && node->has_drain_strategy();
        };
        return noticed == std::ssize(changes_.lost_nodes) &&
               std::ranges::none_of(changes_.drained_nodes, is_draining) &&
               std::ranges::all_of(changes_.new_nodes, [&](const auto& node) {
                   return is_ready(state::to_uuid(node->id()));
               });
    }

    World& world_;
    const WhatIfCase& changes_;
    std::function<void(Duration)> progress_;
    Instant began_, second_began_{began_};
    Prng request_ids_{world_.stream("what-if")};
    WhatIfOutcome outcome_;
    std::ptrdiff_t noticed_{};
    std::uint64_t seen_index_{}, sampled_index_{};
    std::uint64_t began_index_{};  // 0 while the cluster starts
    bool awaits_election_{}, was_busy_{}, is_stalled_{};
    TemplateDelays template_delays_;
    WaitLog waits_;
    Instant next_sample_at_{};
    std::optional<Instant> overdue_at_;
    std::map<state::JobKey, std::string> obstacles_;
    std::set<state::JobKey> affected_, overdue_, promoted_;
};

struct CaseResult {
    const WhatIfCase* changes;
    WhatIfOutcome outcome;
};

// Runs the cases with one seed. Every seed but the first is merged into their outcomes.
Result<void> run_seed(const WhatIf& what_if, unsigned seed, std::span<CaseResult> results,
                      const WhatIfProgress& progress) {
    Scenario scenario;
    start_from(scenario, what_if.state);
    Checks& checks = scenario.checks;
    checks.raft = checks.digest = checks.capacity = checks.constraints = checks.model = false;
    Background background{0};
    World world = make_world(scenario, seed, Trace{nullptr}, background,
                             [](Parts& parts) { parts.add(Instances{}); });
    std::size_t done = 0;
    const auto report = [&](Duration simulated) {
        if (progress) progress({seed, done, results.size(), simulated});
    };
    world.boot();
    const WhatIfCase no_changes;
    CaseRun warm_up{world, no_changes, report};
    warm_up.pause_rollouts(what_if);
    warm_up.settle(warm_up_max);
    if (world.failure()) return fail(Errc::internal, world.failure()->message);
    if (world.leader() == nullptr) return fail(Errc::internal, "no simulated server leads");
    for (CaseResult& result : results) {
        std::optional<World> copy;
        World& own = &result == &results.back() ? world : copy.emplace(world);
        auto outcome = CaseRun{own, *result.changes, report}.run(what_if);
        if (!outcome) return tl::unexpected{outcome.error()};
        if (seed == 1) {
            result.outcome = std::move(*outcome);
        } else {
            result.outcome.merge(std::move(*outcome));
        }
        ++done;
    }
    return {};
}

}  // namespace

Result<std::vector<WhatIfOutcome>> run_what_if(const WhatIf& what_if,
                                               const WhatIfProgress& progress) {
    std::vector<CaseResult> results;
    for (const WhatIfCase& changes : what_if.cases) results.push_back({&changes, {}});
    for (unsigned seed = 1; seed <= what_if.seeds; ++seed) {
        const bool takes_all = seed == 1 || results.size() <= all_seeds_cases_max;
        const auto chosen = std::span{results}.first(takes_all ? results.size() : repeated_cases);
        if (auto done = run_seed(what_if, seed, chosen, progress); !done)
            return tl::unexpected{done.error()};
        std::ranges::stable_sort(results, &WhatIfOutcome::is_worse_than, &CaseResult::outcome);
    }
    std::vector<WhatIfOutcome> outcomes;
    for (CaseResult& one : results) outcomes.push_back(std::move(one.outcome));
    return outcomes;
}

}  // namespace drover::sim
