// The verbs with which an operator recovers from lost servers, lost nodes and stuck tasks.
#include "engine/schema/request.pb.h"
#include "engine/views/waits/wait_kinds.hpp"
#include "sim/script/faults/invocation.hpp"
#include "sim/script/workloads/backups.hpp"
#include "sim/script/workloads/cluster_import.hpp"
#include "sim/script/workloads/waits/wait_operator.hpp"

namespace drover::sim {
namespace {

using namespace std::chrono_literals;

std::string read_wait_kind(const StepInput& in) {
    std::vector<std::string> kinds;
    for (const views::WaitRule& rule : views::wait_rules()) kinds.emplace_back(rule.name);
    return in.section.choice(in.key, kinds).value_or("");
}

constexpr StepKey<read_wait_kind> wait_kind_key{"kind"};
constexpr StepKey<read_flag> force_key{"force"};
constexpr StepKey<read_text> task_name_key{"task"};
constexpr StepKey<read_flag> all_tasks_key{"all_tasks"};

constexpr const char* no_allocation = "the agent was down, or had no allocation";

void abandon_cluster(Invocation& call) {
    call.note_effect(call.node().agent_runs(), "the agent was down");
    call.node().requests.abandon_cluster(call.world);
}

// A request about a node is not repeated, because it may be wrong a moment later.
void send_once(Invocation& call, schema::Request request) {
    const ServerProcess* const leader = call.world.leader();
    call.note_effect(leader != nullptr, "there was no leader");
    if (leader == nullptr) return;
    request.mutable_authentication()->mutable_vouched()->set_server(true);
    call.world.requests.ask(call.world, std::nullopt, leader->number(),
                            std::make_shared<const schema::Request>(std::move(request)),
                            std::chrono::seconds{5}, [](World&, const Answer&) {});
}

void stop_allocations(Invocation& call) {
    const ServerProcess* const leader = call.world.leader();
    call.note_effect(
        false, leader == nullptr ? "there was no leader" : "the node had no allocation to stop");
    if (leader == nullptr) return;
    std::vector<schema::Request> requests;
    for (const state::AllocationPtr& row : leader->view().allocations_on(call.node().id())) {
        const bool may_run =
            !row->client_terminal() || row->client_status == state::ClientStatus::failed;
        if (call.step[force_key] ? !may_run : row->terminal()) continue;
        requests.emplace_back().mutable_stop_allocation()->set_allocation_id(row->id.raw());
        requests.back().mutable_stop_allocation()->set_force(call.step[force_key]);
        requests.back().set_namespace_(row->job->namespace_());
    }
    for (schema::Request& request : requests) send_once(call, std::move(request));
}

void end_wait(Invocation& call) {
    World& world = call.world;
    if (world.part<WaitOperator>().end_wait(world, call.step[job_key], call.step[wait_kind_key]))
        return;
    call.skip(offers_remedies(world)
                  ? "there was no such wait"
                  : "there was no leader, or a machine ran an earlier release or level");
}

void purge_node(Invocation& call) {
    schema::Request request;
    request.set_purge_node(call.node().id().raw());
    send_once(call, std::move(request));
}

void fence_node(Invocation& call) {
    schema::Request request;
    request.set_fence_node(call.node().id().raw());
    call.note_effect(false, "the node's machine was not off; crash it first");
    if (call.node().lost()) send_once(call, std::move(request));
}

constexpr Verb recovery_rows[]{
    {.form = {"save-snapshot"},
     .summary = "An operator saves a snapshot",
     .action = [](Invocation& call) { call.world.part<Backups>().save(call.world); },
     .draws = {{1, "current", "save-snapshot", 63}},
     .trials = {{Trial::cluster, "save-snapshot", 6, 20s, "restore-snapshot"}}},
    {.form = {"replace-servers"},
     .summary = "All servers lose their data and start as a new cluster at the same addresses",
     .action = [](Invocation& call) { call.world.part<Backups>().replace_servers(call.world); },
     .not_drawn = "it loses acknowledged writes; swarm-of-disasters.yaml has it"},
    {.form = {"restore-snapshot"},
     .summary = "Restores the last saved snapshot. The checks then expect the jobs that are in the "
                "snapshot",
     .impact = Impact::restore,
     .action = [](Invocation& call) { call.world.part<Backups>().restore(call.world); }},
    {.form = {"import-cluster", Actors::nobody, {"for"}},
     .summary = "The cluster goes through [a move from Nomad](#imports), and is held for 5s by "
                "default",
     .impact = Impact::restore,
     .action =
         [](Invocation& call) {
             if (!call.world.part<ClusterImport>().begin(call.world, call.lasting()))
                 call.skip(
                     "another import was under way, or no server ran at the newest feature level");
         }},
    {.form = {"abandon-cluster", Actors::nodes, {"gap"}},
     .summary = "An operator tells the node to [abandon its lost "
                "cluster](../operations/backup.md#after-a-restore)",
     .action = abandon_cluster,
     .not_drawn = "it loses acknowledged writes; swarm-of-disasters.yaml has it"},
    {.form = {"stop-allocations", Actors::nodes, {force_key, "gap"}},
     .summary = "An operator runs `alloc stop` for each allocation of the node",
     .action = stop_allocations,
     .trials = {{Trial::node, "stop-allocations", 5},
                {Trial::node, "stop-allocations, force: true", 6}}},
    {.form = {"end-wait", Actors::nobody, {job_key, wait_kind_key}},
     .summary = "An operator [runs the command](#ending-waits) of the oldest such wait",
     .action = end_wait},
    {.form = {"purge-node", Actors::nodes, {"gap"}},
     .summary = "An operator purges the node",
     .action = purge_node,
     .trials = {{Trial::node, "purge-node", 7}}},
    {.form = {"fence-node", Actors::nodes, {"gap"}},
     .summary = "An operator runs [`node fence`](../guarantees.md#waits-and-how-to-end-them), if "
                "the node's machine is off",
     .action = fence_node},
    {.form = {"poison-job", Actors::nobody, {required(job_key)}},
     .summary = "After this step, an agent crashes whenever it sets up a task of the job, and "
                "restarts after 1s",
     .action =
         [](Invocation& call) {
             for (NodeProcess& node : call.world.nodes) node.poison(call.step[job_key]);
         },
     .not_drawn = "it does not end by itself"},
    {.form = {"restart-tasks", Actors::nodes, {task_name_key, all_tasks_key, "gap"}},
     .summary = "An operator restarts every allocation on the node",
     .action =
         [](Invocation& call) {
             call.note_effect(call.node().requests.restart_tasks(
                                  call.world, call.step[task_name_key], call.step[all_tasks_key]),
                              no_allocation);
         },
     .draws = {{20, "prestart", "restart-tasks, target: nodes, all_tasks: true", 33},
               {1, "", "restart-tasks, target: <@node>, all_tasks: true", 71}},
     .trials = {{Trial::node, "restart-tasks", 8},
                {Trial::node, "restart-tasks, all_tasks: true", 9}}},
    {.form = {"signal-tasks", Actors::nodes, {task_name_key, "gap"}},
     .summary = "An operator sends a signal to every allocation on the node",
     .action =
         [](Invocation& call) {
             call.note_effect(
                 call.node().requests.signal_tasks(call.world, call.step[task_name_key]),
                 no_allocation);
         },
     .trials = {{Trial::node, "signal-tasks", 10}}},
    {.form = {"pause-tasks", Actors::nodes, {task_name_key, "for", "gap"}},
     .summary = "An operator pauses every allocation on the node, for 5s by default",
     .impact = Impact::task_pause,
     .action =
         [](Invocation& call) {
             call.note_effect(call.node().requests.pause_tasks(call.world, call.step[task_name_key],
                                                               call.lasting()),
                              no_allocation);
         },
     .draws = {{1, "", "pause-tasks, target: <@node>, for: <@time>", 37}},
     .trials = {{Trial::node, "pause-tasks, for: 10s", 11}}},
    {.form = {"collect-allocations", Actors::nodes, {"gap"}},
     .summary = "An operator asks the node to collect each of its allocations, and then all that "
                "have ended",
     .impact = Impact::allocation_collection,
     .action =
         [](Invocation& call) {
             call.note_effect(call.node().requests.collect_allocations(call.world), no_allocation);
         },
     .draws = {{2, "", "collect-allocations, target: <@node>", 38}},
     .trials = {{Trial::node, "collect-allocations", 12}}},
    {.form = {"renew-identity", Actors::nodes, {"gap"}},
     .summary = "An operator has the node renew its own identity",
     .action =
         [](Invocation& call) {
             call.note_effect(call.node().requests.renew_identity(call.world),
                              "the agent was down, or ran an earlier release");
         }},
};

}  // namespace

std::span<const Verb> recovery_verbs() { return recovery_rows; }

}  // namespace drover::sim
