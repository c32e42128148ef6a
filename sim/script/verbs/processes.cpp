// The verbs that end, freeze and restart agents and their machines.
#include "sim/script/faults/machine_faults.hpp"
#include "sim/script/verbs/real_cluster.hpp"

namespace drover::sim {
namespace {

using namespace std::chrono_literals;

constexpr Duration usual_pause = 1s, usual_reboot = 30s;

constexpr StepKey<read_word<change_mode_words>> mode_key{"mode"};
constexpr StepKey<read_number<1, 1'000'000'000>> point_key{"point"};
constexpr StepKey<read_number<0, 1'000'000>> keep_key{"keep"};
constexpr StepKey<read_number<0, 255, 1>> code_key{"code"};

void crash_server(Invocation& call) {
    const Persist persist = call.step[persist_key];
    if (call.step[exclusive_key] == false)
        return call.faults().crash(call.world, call.machine, persist, call.step.restart);
    call.faults().crash_for(call.world, call.machine, persist, call.step.restart);
}

void lose_node(Invocation& call) {
    if (call.step[exclusive_key] != false)
        call.faults().keep_dead(call.world, call.machine, call.step.restart);
    call.faults().lose_node(call.world, call.number(), call.step.restart);
}

void reboot_machine(Invocation& call) {
    const Duration downtime = call.step.restart.value_or(usual_reboot);
    if (call.is_on_node()) return call.faults().switch_off(call.world, call.number(), downtime);
    call.faults().crash_for(call.world, call.machine, Persist::all, downtime);
}

void kill_server(Invocation& call) {
    call.server().close_connections(call.world);
    crash_server(call);
}

void kill_node_agent(Invocation& call) {
    if (call.step[exclusive_key] == false)
        return call.faults().kill_agent(call.world, call.number(), call.downtime());
    call.faults().kill_agent_for(call.world, call.number(), call.downtime());
}

// The target is finished when the server is down. A handover may outlast the phase chaos.
template <bool moves>
void stop_server(Invocation& call) {
    call.is_pending = true;
    const auto stop = [server = call.machine, round = call.round,
                       downtime = call.step.restart](World& later) {
        later.part<Faults>().crash_for(later, server, Persist::all, downtime);
        if (moves) later.servers[server].move(later);
        later.part<Faults>().finish_target(round);
    };
    call.faults().stop_in_order(call.world, call.machine, stop);
}

void restart_server(Invocation& call) {
    const Duration downtime = call.step.restart.value_or(Duration{});
    call.faults().cancel_downtime(call.world, call.machine);
    call.faults().keep_dead(call.world, call.machine, downtime);
    call.faults().crash(call.world, call.machine, call.step[persist_key], call.downtime());
    if (!call.server().runs()) call.faults().restart_server(call.world, call.machine, downtime);
}

void restart_node_agent(Invocation& call) {
    call.faults().cancel_downtime(call.world, call.machine);
    kill_node_agent(call);
}

void crash_after_append(Invocation& call) {
    if (call.step[exclusive_key] == false)
        return call.server().crash_after_next_append(call.downtime());
    call.is_pending = true;
    call.faults().crash_after_append(call.machine, call.round, call.downtime());
}

void pause_agent(Invocation& call) {
    call.note_effect(
        MachineFaults::pause(call.world, call.machine, call.step.lasting.value_or(usual_pause)),
        "the agent was down");
}

void move_server(Invocation& call) {
    call.world.connections.begin(call.world);
    if (call.step.restart) return stop_server<true>(call);
    call.server().move(call.world);
}

void move_node(Invocation& call) {
    if (call.step.restart) kill_node_agent(call);
    call.node().move(call.world);
}

void plan_crash(Invocation& call) {
    Hardware& hardware = call.world.hardware[call.machine];
    hardware.planned_crash = {call.step[point_key], call.step[keep_key], call.downtime()};
    call.note_effect(call.step[point_key] > hardware.crash_points,
                     "the machine had already passed that crash point");
}

// The step has no effect if no task runs, and those that start later stay healthy.
void change_templates(Invocation& call) {
    const Step& step = call.step;
    for (NodeProcess& node : call.world.nodes) {
        node.driver.change_templates(call.world, step[job_key], step.lasting.value_or(Duration{}),
                                     step[mode_key], step[broken_key]);
    }
    call.note_effect(step[broken_key] || call.world.census.tasks_of(step[job_key]) > 0,
                     "no task of the job was running");
}

void fill_server_disk(Invocation& call) {
    call.server().fill_disk(
        std::max(call.world.now() + call.lasting(), call.server().disk_full_until()));
}

template <AgentEnd how>
void end_real_agent(Invocation& call, RealCluster& real) {
    real.end_agent(call.machine, how, call.step.restart);
}

constexpr Verb process_rows[]{
    {.form = {"crash", Actors::both, {"restart", "for", persist_key, "gap", exclusive_key}},
     .summary = "The machine crashes, and a node loses its tasks. `for` is a synonym of `restart`",
     .action = crash_server,
     .node_action = lose_node,
     .real = end_real_agent<AgentEnd::crash>,
     .draws = {{4, "", "crash, target: <@server>, restart: <@time>", 1},
               {1, "", "crash, target: servers, restart: <@time>, persist: <any|none>", 2},
               {4, "", "crash, target: <@node>, restart: <@time>", 21}},
     .trials = {{Trial::cluster, "crash, target: leader, restart: 3s", 9}}},
    {.form = {"reboot", Actors::both, {"restart", "for", "gap"}},
     .summary = "The machine goes down, a node with its tasks, and is back after 30s. `for` is a "
                "synonym of `restart`",
     .action = reboot_machine,
     .real =
         [](Invocation& call, RealCluster& real) {
             real.end_agent(call.machine, AgentEnd::crash,
                            call.step.restart.value_or(usual_reboot));
         },
     .not_drawn = "`crash` with `restart` does the same"},
    {.form = {"kill", Actors::both, {"restart", "for", persist_key, "gap", exclusive_key}},
     .summary = "The agent process is killed. A server's connections close, so its followers elect "
                "at once. On a node, the tasks keep running and the agent restarts after 1s",
     .action = kill_server,
     .node_action = kill_node_agent,
     .real = end_real_agent<AgentEnd::kill>,
     .draws = {{3, "", "kill, target: <<@server>|leader>, restart: <<10..3000>ms|<@time>>", 3},
               {5, "", "kill, target: <@node>, restart: <<10..3000>ms|<10..3000>ms|<@time>>", 22}},
     .trials = {{Trial::node, "kill, restart: 1s", 16}, {Trial::node, "kill, restart: 45s", 17}}},
    {.form = {"stop", Actors::both, {"restart", "for", "gap"}},
     .summary = "The agent shuts down gracefully, and a leader transfers leadership first. On a "
                "node, `stop` is the same as `kill`",
     .action = stop_server<false>,
     .node_action = kill_node_agent,
     .real = end_real_agent<AgentEnd::stop>,
     .draws = {{1, "", "stop, target: <@server>, restart: <@time>", 4}}},
    {.form = {"restart", Actors::both, {"restart", persist_key, "gap"}},
     .summary = "The target crashes and starts again immediately. This is the only step that "
                "starts a stopped server or agent ahead of its scheduled restart",
     .action = restart_server,
     .node_action = restart_node_agent,
     .real = end_real_agent<AgentEnd::restart>},
    {.form = {"crash-after-append", Actors::servers, {"restart", "gap", exclusive_key}},
     .summary = "The server crashes during its next write of log entries, and restarts after 1s",
     .impact = Impact::append_crash,
     .action = crash_after_append,
     .draws = {{2, "", "crash-after-append, target: <@server>, restart: <@time>", 5}},
     .trials = {{Trial::cluster, "crash-after-append, target: leader, restart: 3s", 10}}},
    {.form = {"pause", Actors::both, {"for", "gap"}},
     .summary = "The agent process freezes, for 1s by default",
     .action = pause_agent,
     .real =
         [](Invocation& call, RealCluster& real) {
             real.pause(call.machine, call.step.lasting.value_or(usual_pause));
         },
     .draws = {{4, "", "pause, target: <@server>, for: <@time>", 6}},
     .trials = {{Trial::node, "pause, for: 45s", 24},
                {Trial::cluster, "pause, target: leader, for: 15s", 11}}},
    {.form = {"lose", Actors::nodes, {"restart", "for", "gap", exclusive_key}},
     .summary = "The node fails with all its tasks. `for` is a synonym of `restart`",
     .action = lose_node,
     .real = end_real_agent<AgentEnd::crash>,
     .not_drawn = "`crash` does the same to a node",
     .trials = {{Trial::node, "lose, for: 5s", 19},
                {Trial::node, "lose, for: 60s", 20},
                {Trial::node, "lose, for: 60s", 21, 40s, "fence-node"}}},
};

// These change what a machine offers to its agent and its tasks.
constexpr Verb host_rows[]{
    {.form = {"restart-engine", Actors::nodes, {"for", "gap"}},
     .summary = "The container runtime stops responding, for 5s by default. Its tasks keep running",
     .impact = Impact::slowdown,
     .action =
         [](Invocation& call) { call.node().driver.restart_runtime(call.world, call.lasting()); },
     .draws = {{1, "", "restart-engine, target: <@node>, for: <@time>", 24}},
     .trials = {{Trial::node, "restart-engine, for: 15s", 31}}},
    {.form = {"fill-disk", Actors::both, {"for", "gap"}},
     .summary = "The agent's disk is full, for 5s by default. A node measures its disk every 10s, "
                "and a server halts at its next write",
     .impact = Impact::slowdown,
     .action = fill_server_disk,
     .node_action = [](Invocation& call) { call.node().disk.fill(call.world, call.lasting()); },
     .draws = {{3, "", "fill-disk, target: <@node>, for: <@time>", 25},
               {1, "current", "fill-disk, target: <@server>, for: <@time>", 78}},
     .trials = {{Trial::node, "fill-disk, for: 15s", 28}}},
    {.form = {"disk-pressure", Actors::nodes, {"for", "gap"}},
     .summary =
         "The disk is 95 % full, for 5s by default, so the agent collects its finished allocations",
     .action = [](Invocation& call) { call.node().disk.press(call.world, call.lasting()); },
     .draws = {{4, "", "disk-pressure, target: <<@node>|nodes>, for: <@time>", 26}},
     .trials = {{Trial::node, "disk-pressure, for: 15s", 30}}},
    {.form = {"change-templates", Actors::nobody, {required(job_key), "for", broken_key, mode_key}},
     .summary = "The job's running tasks restart, get a signal or run a script, each after a "
                "random delay of up to `for`, or as a rolling restart. After a `broken` change, "
                "tasks that start fail their checks",
     .action = change_templates,
     .draws = {{12, "rolling", "change-templates, job: <@job>", 61}},
     .trials = {{Trial::job, "change-templates", 8}}},
    {.form = {"fail-checks", Actors::nodes, {"for", "gap"}},
     .summary = "Every health check probe on the node fails, for 5s by default. A script check "
                "with the command `warn` warns instead",
     .action = [](Invocation& call) { call.node().checks.fail(call.world, call.lasting()); },
     .draws = {{10, "consul", "fail-checks, target: nodes, for: <8..50>s", 29}},
     .trials = {{Trial::node, "fail-checks, for: 20s", 15}}},
    {.form = {"move", Actors::both, {"restart", "gap"}},
     .summary = "The machine gets a new address. With `restart`, the address changes while the "
                "machine is down",
     .action = move_server,
     .node_action = move_node,
     .draws = {{1, "peers,current", "move, target: <@server><50%, restart: <@time>>", 10},
               {1, "", "move, target: <@node>", 23}},
     .trials = {{Trial::node, "move", 32}}},
};

// A process ends by itself.
constexpr Verb exit_rows[]{
    {.form = {"crash-in-write", Actors::both, {"restart", "gap"}},
     .summary = "The agent crashes during its next disk write, and restarts after 1s",
     .action = [](Invocation& call) { call.server().crash_in_next_write(call.downtime()); },
     .node_action =
         [](Invocation& call) { call.node().disk.kill_agent_in_next_write(call.downtime()); },
     .draws = {{2, "", "crash-in-write, target: <@machine>, restart: <10..2000>ms", 69}},
     .trials = {{Trial::node, "crash-in-write, restart: 1s", 18}}},
    {.form = {"crash-at", Actors::both, {required(point_key), keep_key, "restart"}},
     .summary = "The agent crashes at one crash point, and restarts after 1s",
     .action = plan_crash,
     .not_drawn = "`sim crash-points` tries every point"},
    {.form = {"exit-tasks", Actors::nodes, {code_key, "gap"}},
     .summary = "The node's running tasks exit",
     .action =
         [](Invocation& call) {
             const auto code = static_cast<int>(call.step[code_key]);
             call.note_effect(call.node().tasks.exit_all(call.world, code),
                              "no task ran on the node");
         },
     .trials = {{Trial::node, "exit-tasks, code: 1", 13},
                {Trial::node, "exit-tasks, code: 0", 14}}},
};

}  // namespace

std::span<const Verb> process_verbs() { return process_rows; }
std::span<const Verb> host_verbs() { return host_rows; }
std::span<const Verb> exit_verbs() { return exit_rows; }

}  // namespace drover::sim
