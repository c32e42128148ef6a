// The verbs with which an operator decides whether, where and how much the scheduler places.
#include "engine/base/strings.hpp"
#include "engine/scheduler/rebalance/rebalance.hpp"
#include "engine/schema/request.pb.h"
#include "sim/script/verbs/real_cluster.hpp"
#include "sim/script/workloads/drains.hpp"
#include "sim/script/workloads/job_builder.hpp"
#include "sim/script/workloads/rollouts.hpp"
#include "sim/script/workloads/scheduler_settings.hpp"

namespace drover::sim {
namespace {

using namespace std::chrono_literals;

std::string read_goal(const StepInput& in) {
    return in.section.choice(in.key, {"blocked", "preferences", "empty"}).value_or("");
}

constexpr StepKey<read_scalar<parse_duration>> deadline_key{"deadline"};
constexpr StepKey<read_flag> ignore_system_key{"ignore_system"};
constexpr StepKey<read_text> name_key{"name"};
constexpr StepKey<read_number<0, 1'000'000'000>> cpu_key{"cpu"};
constexpr StepKey<read_number<0, 1'000'000'000>> memory_key{"memory"};
constexpr StepKey<read_goal> goal_key{"goal"};

// In the API, a deadline of 0 means none, and a negative one means at once.
Duration api_deadline(const Step& step) {
    return step[deadline_key] == Duration{} ? Duration{-1}
                                            : step[deadline_key].value_or(Duration{});
}

void drain_node(Invocation& call) {
    const Step& step = call.step;
    call.world.part<Drains>().wish(
        call.world, call.number(),
        {true, api_deadline(step), step[ignore_system_key], step.is_optional});
    call.undo_later([node = call.number(), undo = DrainWish{.is_optional = step.is_optional}](
                        World& later) { later.part<Drains>().wish(later, node, undo); });
}

void undrain_node(Invocation& call) {
    call.world.part<Drains>().wish(call.world, call.number(),
                                   {.is_optional = call.step.is_optional});
}

template <bool is_eligible>
void set_eligibility(Invocation& call) {
    call.world.part<Rollouts>().wish_eligibility(call.world, call.number(), is_eligible);
    call.undo_later([node = call.number()](World& later) {
        later.part<Rollouts>().wish_eligibility(later, node, true);
    });
}

HttpCall node_call(const Invocation& call, const char* action, schema::JsonValue::Object body) {
    return {"/v1/node/" + call.node().id().text() + action, std::move(body)};
}

void drain_real_node(Invocation& call, RealCluster& real) {
    const schema::JsonValue::Object spec{{"Deadline", api_deadline(call.step).count()},
                                         {"IgnoreSystemJobs", call.step[ignore_system_key]}};
    real.enqueue(node_call(call, "/drain", {{"DrainSpec", spec}}), "node.drained");
    call.undo_later([&real, undo = node_call(call, "/drain", {{"MarkEligible", true}})](World&) {
        real.enqueue(undo, "node.undrained");
    });
}

template <bool is_eligible>
void set_real_eligibility(Invocation& call, RealCluster& real) {
    const HttpCall admit = node_call(call, "/eligibility", {{"Eligibility", "eligible"}});
    if (is_eligible) return real.enqueue(admit, "node.eligible");
    real.enqueue(node_call(call, "/eligibility", {{"Eligibility", "ineligible"}}),
                 "node.ineligible");
    call.undo_later([&real, admit](World&) { real.enqueue(admit, "node.eligible"); });
}

template <bool is_paused, bool rejects_jobs>
void configure_real_scheduler(Invocation& call, RealCluster& real) {
    const schema::JsonValue::Object preemption{{"SystemSchedulerEnabled", true}};
    real.send(call, {"/v1/operator/scheduler/configuration",
                     {{"PauseEvalBroker", is_paused},
                      {"RejectJobRegistration", rejects_jobs},
                      {"PreemptionConfig", preemption}}});
}

server::RequestPtr deletion_of_pending(Invocation& call) {
    if (!call.find_job()) return nullptr;
    std::vector<Uuid> pending;
    for (const auto& one : call.view->evaluations_of(call.world.key_of(call.step[job_key]))) {
        if (one->status() == "pending") pending.push_back(state::to_uuid(one->id()));
    }
    if (pending.empty()) return call.skip("the job had no pending evaluation");
    return delete_evaluations_request(pending);
}

template <bool allows>
server::RequestPtr overlap_request(Invocation& call) {
    if (call.view == nullptr) return call.skip("no server was running");
    auto request = std::make_shared<schema::Request>();
    edit_scheduler(*call.view, *request).set_allow_overlap(allows);
    return request;
}

void hold_cluster(Invocation& call) {
    call.world.part<Rollouts>().wish(call.world, hold_request(true), "cluster.held", "",
                                     call.step.lasting);
}

server::RequestPtr quota_request(Invocation& call) {
    auto request = std::make_shared<schema::Request>();
    request->mutable_upsert_quota()->set_name(call.step[name_key]);
    schema::QuotaLimit& limit = *request->mutable_upsert_quota()->add_limits();
    limit.set_region(call.world.scenario.cluster.region);
    schema::QuotaResources* amounts = limit.mutable_region_limit();
    if (!call.step[pool_key].empty()) amounts = amounts->add_node_pools();
    amounts->set_node_pool(call.step[pool_key]);
    amounts->set_cpu(call.step[cpu_key]);
    amounts->set_memory_mb(call.step[memory_key]);
    return request;
}

server::RequestPtr quota_deletion(Invocation& call) {
    auto request = std::make_shared<schema::Request>();
    request->set_delete_quota(call.step[name_key]);
    return request;
}

server::RequestPtr rebalance_request(Invocation& call) {
    if (call.view == nullptr) return call.skip("no server was running");
    schema::RebalanceQuery query;
    if (!call.step[goal_key].empty()) query.add_goals(call.step[goal_key]);
    auto request = std::make_shared<schema::Request>();
    *request->mutable_start_rebalance() = scheduler::plan_rebalance(*call.view, query).value();
    const schema::Rebalance& plan = request->start_rebalance();
    if (!plan.moves().empty()) return request;
    return call.skip("no move would help" +
                     (plan.notes().empty() ? "" : ": " + joined(plan.notes(), "; ")));
}

server::RequestPtr rebalance_cancellation(Invocation& call) {
    if (call.view == nullptr) return call.skip("no server was running");
    auto request = std::make_shared<schema::Request>();
    request->mutable_cancel_rebalance();
    return request;
}

constexpr Verb scheduling_rows[]{
    {.form = {"pause-evaluations", Actors::servers, {"gap"}},
     .summary = "An operator asks this server to pause scheduling",
     .decision = MarkName{"evaluations.paused"},
     .request = [](Invocation&) { return pause_request(true); },
     .real = configure_real_scheduler<true, false>,
     .not_drawn = "it does not end by itself",
     .trials = {{Trial::cluster, "pause-evaluations, target: leader", 8, 30s,
                 "resume-evaluations, target: servers"}}},
    {.form = {"resume-evaluations", Actors::servers, {"gap"}},
     .summary = "An operator asks this server to resume scheduling",
     .decision = MarkName{"evaluations.resumed"},
     .request = [](Invocation&) { return pause_request(false); },
     .real = configure_real_scheduler<false, false>,
     .not_drawn = "`pause-evaluations` is not drawn"},
    {.form = {"drain", Actors::nodes, {deadline_key, ignore_system_key, "for", "gap"}},
     .summary = "The node is drained. After `for`, it becomes eligible again",
     .action = drain_node,
     .real = drain_real_node,
     .draws = {{4, "level 2",
                "drain, target: <@node><60%, deadline: <0..60>s><30%, ignore_system: true><70%, "
                "for: <@time>>",
                39}},
     .trials = {{Trial::node, "drain, for: 60s", 1},
                {Trial::node, "drain, deadline: 0, for: 60s", 2}}},
    {.form = {"undrain", Actors::nodes, {"gap"}},
     .summary = "The drain is cancelled, or a drained node becomes eligible again",
     .action = undrain_node,
     .real =
         [](Invocation& call, RealCluster& real) {
             real.enqueue(node_call(call, "/drain", {{"MarkEligible", true}}), "node.undrained");
         },
     .draws = {{1, "level 2", "undrain, target: <@node>", 40}},
     .trials = {{Trial::node, "undrain", 3}}},
    {.form = {"make-eligible", Actors::nodes, {"gap"}},
     .summary = "The node becomes eligible for new allocations",
     .action = set_eligibility<true>,
     .real = set_real_eligibility<true>},
    {.form = {"make-ineligible", Actors::nodes, {"for", "gap"}},
     .summary = "The node becomes ineligible for new allocations, until `for` has passed",
     .action = set_eligibility<false>,
     .real = set_real_eligibility<false>,
     .trials = {{Trial::node, "make-ineligible, for: 40s", 4}}},
};

// These act on the whole cluster.
constexpr Verb cluster_rows[]{
    {.form = {"delete-evaluations", Actors::nobody, {required(job_key)}},
     .summary = "Deletes the job's pending evaluations. Use it while scheduling is paused",
     .impact = Impact::evaluation_deletion,
     .decision = MarkName{"evaluations.deleted"},
     .request = deletion_of_pending},
    {.form = {"reject-jobs"},
     .summary = "The servers reject job registrations",
     .decision = MarkName{"jobs.rejected"},
     .request = [](Invocation&) { return reject_request(true); },
     .real = configure_real_scheduler<false, true>,
     .not_drawn = "it does not end by itself"},
    {.form = {"accept-jobs"},
     .summary = "The servers accept job registrations again",
     .decision = MarkName{"jobs.accepted"},
     .request = [](Invocation&) { return reject_request(false); },
     .real = configure_real_scheduler<false, false>,
     .not_drawn = "`reject-jobs` is not drawn"},
    {.form = {"allow-overlap"},
     .summary = "Sets the scheduler's default of `allow_overlap`",
     .decision = MarkName{"overlap.set"},
     .request = overlap_request<true>,
     .trials = {{Trial::cluster, "allow-overlap", 3, 30s, "disallow-overlap"}}},
    {.form = {"disallow-overlap"},
     .summary = "Clears that default",
     .decision = MarkName{"overlap.set"},
     .request = overlap_request<false>},
    {.form = {"hold-cluster", Actors::nobody, {"for"}},
     .summary = "Holds the cluster, as [an import from "
                "Nomad](../guides/moving-from-nomad.md#while-the-cluster-is-held) does. It needs "
                "feature level 5",
     .action = hold_cluster,
     .trials = {{Trial::cluster, "hold-cluster", 7, 30s, "release-cluster"}}},
    {.form = {"release-cluster"},
     .summary = "Releases the cluster",
     .decision = MarkName{"cluster.released"},
     .request = [](Invocation&) { return hold_request(false); },
     .not_drawn = "a drawn hold ends by its `for`; swarm-of-moves.yaml has this verb"},
    {.form = {"collect-garbage"},
     .summary = "Runs garbage collection",
     .decision = MarkName{"garbage.collected"},
     .request = [](Invocation&) { return collect_garbage_request(); },
     .real = [](Invocation& call, RealCluster& real) { real.send(call, {"/v1/system/gc"}); },
     // A register is a dead job, which garbage collection would remove.
     .draws = {{3, "!cas-register", "collect-garbage", 56},
               {20, "!level 2,!cas-register", "collect-garbage", 57}},
     .trials = {{Trial::cluster, "collect-garbage", 1}}},
    {.form = {"set-quota",
              Actors::nobody,
              {required(name_key), required(job_key), cpu_key, memory_key, pool_key}},
     .summary = "Writes a quota in MHz and MiB, for one node pool or for all, and gives it to the "
                "job's namespace",
     .decision = MarkName{"quota.set"},
     .request = quota_request,
     .trials = {{Trial::job, "set-quota, name: explored, memory: 1", 9, 30s,
                 "set-quota, name: explored, memory: 0"}}},
    {.form = {"delete-quota", Actors::nobody, {required(name_key)}},
     .summary = "Deletes a quota",
     .decision = MarkName{"quota.deleted"},
     .request = quota_deletion,
     .draws = {{3, "quotas", "delete-quota, name: <main|side>", 127}}},
    {.form = {"rebalance", Actors::nobody, {goal_key}},
     .summary = "Plans and starts a [rebalance](../guides/rebalance.md)",
     .decision = MarkName{"rebalance.started"},
     .request = rebalance_request,
     .draws = {{12, "service,current", "rebalance, goal: <empty|blocked>", 129}},
     .trials = {{Trial::cluster, "rebalance, goal: empty", 4}}},
    {.form = {"cancel-rebalance"},
     .summary = "Cancels it",
     .decision = MarkName{"rebalance.cancelled"},
     .request = rebalance_cancellation,
     .trials = {{Trial::cluster, "cancel-rebalance", 5}}},
    {.form = {"create-pool", Actors::nobody, {required(name_key)}},
     .summary = "Creates a node pool",
     .decision = MarkName{"pool.created"},
     .request = [](Invocation& call) { return pool_request(call.step[name_key], true); },
     .real =
         [](Invocation& call, RealCluster& real) {
             real.send(call, name_call("node/pool", call.step[name_key], "PUT"));
         }},
    {.form = {"delete-pool", Actors::nobody, {required(name_key)}},
     .summary = "Deletes a node pool",
     .decision = MarkName{"pool.deleted"},
     .request = [](Invocation& call) { return pool_request(call.step[name_key], false); },
     .real =
         [](Invocation& call, RealCluster& real) {
             real.send(call, name_call("node/pool", call.step[name_key], "DELETE"));
         }},
    {.form = {"create-namespace", Actors::nobody, {required(name_key)}},
     .summary = "Creates a namespace",
     .decision = MarkName{"namespace.created"},
     .request = [](Invocation& call) { return namespace_request(call.step[name_key], true); },
     .real =
         [](Invocation& call, RealCluster& real) {
             real.send(call, name_call("namespace", call.step[name_key], "PUT"));
         }},
    {.form = {"delete-namespace", Actors::nobody, {required(name_key)}},
     .summary = "Deletes a namespace",
     .decision = MarkName{"namespace.deleted"},
     .request = [](Invocation& call) { return namespace_request(call.step[name_key], false); },
     .real =
         [](Invocation& call, RealCluster& real) {
             real.send(call, name_call("namespace", call.step[name_key], "DELETE"));
         }},
};

}  // namespace

std::span<const Verb> scheduling_verbs() { return scheduling_rows; }
std::span<const Verb> cluster_verbs() { return cluster_rows; }

}  // namespace drover::sim
