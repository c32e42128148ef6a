// See what_if.hpp.
#include "sim/what_if/what_if.hpp"

#include "engine/schema/request.pb.h"
#include "engine/state/rules/group_index.hpp"
#include "engine/views/words.hpp"
#include "sim/cluster/world.hpp"
#include "sim/run/assembly.hpp"
#include "sim/scenario/reader/imported_cluster.hpp"
#include "sim/workloads/job_builder.hpp"

namespace drover::sim {
namespace {

constexpr Duration calm_time = std::chrono::seconds{5};
constexpr Duration warm_up_max = std::chrono::seconds{30};
constexpr Duration change_timeout = std::chrono::seconds{30};
// Without a quorum, only `stop_on_client_after` still changes anything.
constexpr Duration time_without_quorum = std::chrono::minutes{1};

bool is_starting_or_stopping(const World& world, const state::StateView& view,
                             const state::AllocationRow& row) {
    if (row.client_terminal() || row.client_status == state::ClientStatus::unknown) return false;
    if (row.body.modify_index() <= world.imported_index()) return false;
    if (!view.node(row.node_id) || world.node_with_id(row.node_id).lost()) return false;
    if (row.server_terminal()) return true;
    const schema::TaskGroup& group = *state::indexed_group(row.job, row.body.task_group());
    if (std::ranges::any_of(group.tasks(), &schema::Task::has_schedule)) return false;
    return row.client_status == state::ClientStatus::pending ||
           (!row.body.deployment_id().empty() && !row.body.deployment_status().has_healthy() &&
            group.update().health_check() != "manual");
}

// Periodic launches never end, so they do not count.
bool has_work_before(const World& world, const state::StateView& view, WallTime end) {
    const auto is_launch = [&](const state::JobPtr& job) {
        return job && !job->parent_id().empty() && job->create_index() > world.imported_index();
    };
    const bool is_paused =
        view.scheduler_configuration() && view.scheduler_configuration()->pause_eval_broker();
    for (const auto& one : view.tables().derived.waiting_by_job.all()) {
        if (!is_paused && one->status() == "pending" && WallTime{one->wait_until()} < end &&
            !is_launch(view.job({one->namespace_(), one->job_id()})))
            return true;
    }
    for (const auto& row : view.allocations()) {
        if (!is_launch(row->job) && is_starting_or_stopping(world, view, *row)) return true;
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
            if (leader == nullptr || !knows_changes(leader->view()) ||
                has_work_before(world_, leader->view(), end))
                busy_at = world_.now();
            if (world_.now() - busy_at >= calm_time) return true;
        }
        return false;
    }

    Result<WhatIfOutcome> run(const WhatIf& what_if) {
        const state::StateView before = world_.leader()->view();
        world_.part<Instances>().reset(world_, before);
        outcome_.change = views::listed(changes_.texts);
        outcome_.servers = std::ssize(world_.servers);
        outcome_.servers_left = outcome_.servers - std::ssize(changes_.lost_servers);
        for (const auto& text : changes_.texts) note(text);
        std::vector<server::RequestPtr> requests = changes_.requests;
        for (const std::uint32_t node : changes_.drained_nodes)
            requests.push_back(
                drain_request({}, world_.nodes[node].id(), {true, what_if.drain_deadline}));
        for (const auto& request : requests) {
            if (auto sent = send(request); !sent) return tl::unexpected{sent.error()};
        }
        change_machines();
        outcome_.has_settled =
            settle(outcome_.keeps_quorum() ? what_if.horizon : time_without_quorum);
        if (world_.failure()) return fail(Errc::internal, world_.failure()->message);
        outcome_.time = world_.now() - began_;
        const ServerProcess* const server = world_.most_advanced();
        add_job_outcomes(outcome_, world_.part<Instances>(), began_, before,
                         server != nullptr ? server->view() : before);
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

    void change_machines() {
        for (const auto& node : changes_.new_nodes) world_.add_node(node).start(world_);
        for (const std::uint32_t node : changes_.lost_nodes) {
            world_.part<Instances>().forget_tasks_on(world_, world_.nodes[node]);
            world_.nodes[node].lose(world_);
        }
        for (const std::uint32_t server : changes_.lost_servers) world_.freeze(server);
        awaits_election_ = !changes_.lost_servers.empty();
        if (!awaits_election_ || world_.leader() == nullptr) return;
        // The lost server may be the real cluster's leader, so an election is forced.
        ServerProcess& leader = world_.servers[world_.leader()->number()];
        leader.crash(world_, Persist::all);
        leader.start(world_);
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
    bool awaits_election_{};
};

}  // namespace

Result<std::vector<WhatIfOutcome>> run_what_if(const WhatIf& what_if,
                                               const WhatIfProgress& progress) {
    Scenario scenario;
    start_from(scenario, what_if.state);
    Checks& checks = scenario.checks;
    checks.raft = checks.digest = checks.capacity = checks.constraints = false;
    Background background{0};
    World world = make_world(scenario, 1, Trace{nullptr}, background,
                             [](Parts& parts) { parts.add(Instances{}); });
    std::vector<WhatIfOutcome> outcomes;
    const auto report = [&](Duration simulated) {
        if (progress) progress(outcomes.size(), simulated);
    };
    world.boot();
    CaseRun{world, {}, report}.settle(warm_up_max);
    if (world.failure()) return fail(Errc::internal, world.failure()->message);
    if (world.leader() == nullptr) return fail(Errc::internal, "no simulated server leads");
    for (const WhatIfCase& changes : what_if.cases) {
        std::optional<World> copy;
        World& own = &changes == &what_if.cases.back() ? world : copy.emplace(world);
        auto outcome = CaseRun{own, changes, report}.run(what_if);
        if (!outcome) return tl::unexpected{outcome.error()};
        outcomes.push_back(std::move(*outcome));
    }
    std::ranges::stable_sort(outcomes, &WhatIfOutcome::is_worse_than);
    return outcomes;
}

}  // namespace drover::sim
