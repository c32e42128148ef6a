// Draws a small scenario in which things take hours or never end. See sections.hpp.
#include "engine/base/strings.hpp"
#include "sim/script/draw/job_features.hpp"
#include "sim/script/draw/sections.hpp"

namespace drover::sim {
namespace {

constexpr std::string_view waits_cluster_pattern = R"(
cluster:
  servers: <@servers>
  nodes: [{count: <@nodes>, cpu: 2}]
  knobs: {election_timeout: 2s, tick: 500ms, heartbeat_ttl: <10|20>s}
world:
  <25%scheduler: {plan: uniform(1ms..<100..1000>ms)}>
  tasks: {start: uniform(5ms..<50..2000>ms)<20%, destroy: uniform(0s..<1..4>s)>}
load:
  - client: {kind: wait-operator, rate: 1/5s, older_than: <15..100>s}
)";

// A behaviour is an item of the key `tasks`, and comes with the block that it is about.
struct SlowPart {
    std::uint8_t percent{};
    std::string_view block, behaviour;
};

constexpr SlowPart slow_parts[]{
    {45, "task 'tidy' {;<@helper>;<@template>;<30%<@restart>>;lifecycle {;hook = 'poststop';};}",
     "{name: tidy, <run_for: never|run_for: <1..9>h|run_for: <1..20>s, exit_code: 1|"
     "run_for: 1s, exit_code: 1|needs_variable: tidy|run_for: <1..20>s>}"},
    {20, "task 'init' {;<@helper>;<@template>;lifecycle {;hook = 'prestart';};}",
     "{name: init, <run_for: never|run_for: 1s, exit_code: 1|needs_variable: init|"
     "run_for: <1..20>s>}"},
    {20,
     "task 'proxy' {;<@helper>;<@kill>;lifecycle {;hook = '<prestart|poststart>';"
     "sidecar = true;};}",
     "{name: proxy, stop_time: <never|<1..90>s>}"},
};

// Each of these is a step, or several that follow each other closely.
constexpr std::string_view waits_step_patterns[]{
    "register-job, <@job>",
    "register-job, <@job>;register-job, <@job>",
    "register-job, <@job>;promote, <@job>;register-job, <@job>;promote, <@job>",
    "register-job, <@job>, broken: true<50%;register-job, <@job>>",
    "register-job, <@job>;<pause|fail>-deployment, <@job>",
    "stop-job, <@job><40%, purge: true>;register-job, <@job><50%, in_place: true>",
    "stop-job, <@job><40%, purge: true>;register-job, <@job>",
    "scale-job, <@job>, count: <0|1>;scale-job, <@job>, count: <2|3|4>",
    "drain, <@node><30%, deadline: <0..90>s>, for: <20..200>s",
    ("fail-checks, target: <nodes|node(<@number>)>, for: <10..90>s;<register-job, <@job>|"
     "drain, <@holder>, for: <30..200>s|restart-job, <@job>>"),
    "exit-tasks, <@node>, code: 1<40%;exit-tasks, target: nodes, code: 1>",
    "stop-allocations, <@node><60%, force: true>",
    ("<stop-job|register-job>, <@job>;stop-allocations, target: nodes, force: true<40%;"
     "kill, target: nodes>;register-job, <@job>, in_place: true"),
    "kill, <@node>, restart: <<10..3000>ms|<5..60>s>",
    "<partition, <@holder>, for|crash, <@holder>, restart>: <5..200>s",
    "<crash, target: leader, restart|pause, target: leader, for>: <1..15>s",
    "<restart-job, <@job>|pause-tasks, <@node>, for: <5..120>s|collect-garbage>",
    "<allow|allow|disallow>-overlap",
    "end-wait<50%, <@job>><40%;end-wait>",
    "register-job, <@job>;end-wait, <@job>",
};

void define_wait_blocks(Drawer& draw) {
    define_job_blocks(draw);
    draw.define("template", "template {;data = 'config';destination = 'local/settings';}");
    draw.define("restart",
                "restart {;<attempts = <0|1>;mode = 'fail'|attempts = <1|2>;mode = 'delay'>;"
                "delay = '<2..5>s';interval = '<2m|1h|24h>';}");
    draw.define("health", "min_healthy_time = '<1..3>s';healthy_deadline = '<20|40>s'");
    draw.define("rollout",
                "update {;<@health>;progress_deadline = '<@deadline>';max_parallel = <1|2>;"
                "<30%auto_revert = true>;<@strategy>;};migrate {;<@health>;<@drain strategy>;}");
    draw.define("reschedule",
                "reschedule {;<attempts = 0;unlimited = true|attempts = <0|1>;interval = '24h';"
                "unlimited = false>;delay = '<30s|30s|1h>';delay_function = 'constant';}");
}

// Returns the count and the policies of a group, which depend on the type of its job.
std::string_view group_rules(const std::string& type) {
    if (type == "batch") return "count = <1|2>;<@reschedule>;<@sharing>;";
    if (type == "system") return "update {;<@health>;progress_deadline = '<@deadline>';};";
    return "count = <1|1|2|3>;<@rollout>;<@reschedule>;<@sharing>;";
}

std::string draw_waiting_job(Drawer& draw, const std::string& id) {
    const bool runs_alone = draw.percent(12), surges = !runs_alone && draw.percent(35);
    draw.define("strategy", surges ? "max_surge = <1|2>"
                                   : "<55%canary = <1|2>;auto_promote = <true|true|false>>");
    draw.define("drain strategy", surges ? "<70%max_surge = 1>" : "");
    draw.define("sharing", runs_alone ? "disconnect {;stop_on_client_after = '<20..90>s';}"
                                      : "<25%allow_overlap = <true|true|false>>;<25%disconnect {;"
                                        "lost_after = '<2m|6h>';replace = <true|false|false>;}>");
    // A kill_timeout must not exceed a progress_deadline, unless that is 0.
    const bool stops_slowly = draw.percent(50);
    draw.define("kill", stops_slowly ? "kill_timeout = '24h'" : "kill_timeout = '<5..60>s'");
    draw.define("deadline", stops_slowly ? "0s" : "<1m|10m>");
    const std::string type = draw.percent(80) ? "service" : draw.text("<batch|system>");
    const bool has_check = type != "batch" && draw.percent(45);
    std::string group = draw.text(group_rules(type));
    group += draw.text(
        "<@restart>;"
        "<35%shutdown_delay = '<<5..90>s|<1..9>h>'>;network {;port 'http' {;<12%static = 80>;};};"
        "task 'app' {;driver = 'exec';<@kill>;<@template>;<15%shutdown_delay = '<30s|2h>'>;"
        "resources {;cpu = <100|100|100|900>;memory = 64;};");
    if (has_check)
        group +=
            "service {;name = 'web';provider = 'nomad';port = 'http';check {;type = 'tcp';"
            "interval = '10s';timeout = '1s';};};";
    group += "};";
    std::string tasks = draw.text("{name: app<60%, stop_time: <never|never|<5..200>s>>");
    if (has_check) tasks += draw.text("<20%, ready_after: <never|<2..30>s>>");
    if (type == "batch") tasks += draw.text(", run_for: <5..300>s");
    tasks += draw.text("<12%, needs_variable: app>}");
    for (const SlowPart& part : slow_parts) {
        if (!draw.percent(part.percent)) continue;
        group += draw.text(part.block) + ";";
        tasks += ", " + draw.text(part.behaviour);
    }
    const std::string hcl = "job '" + id + "' {;type = '" + type + "';" +
                            draw.text("<15%namespace = 'team'>;") + "group 'main' {;" + group +
                            "};}";
    return "  - job:\n      tasks: [" + tasks + "]\n" + indented("may_wait: true;hcl: |", 6) +
           indented(hcl, 8);
}

}  // namespace

std::string draw_waits(Drawer draw) {
    define_wait_blocks(draw);
    const std::uint64_t nodes = draw.number(2, 4);
    draw.define("servers", "<1|1|1|1|3>");
    draw.define("nodes", std::to_string(nodes));
    draw.define("number", numbered("", nodes, ""));
    std::string text = draw.text(waits_cluster_pattern) + draw_waiting_job(draw, "web");
    const bool has_two_jobs = draw.percent(30);
    if (has_two_jobs) text += draw_waiting_job(draw, "api");
    text += "timeline:\n";
    std::uint64_t at_ms = draw.number(15'000, 30'000);
    for (auto left = draw.number(3, 9); left > 0; --left) {
        const std::string job = has_two_jobs ? draw.text("<web|api>") : "web";
        draw.define("job", "job: " + job);
        draw.define("holder", "target: 'holder(alloc=" + job + "[0])'");
        draw.define("node", "<<@holder>|target: node(<@number>)>");
        const std::string steps = draw.text(draw.one_of(std::span{waits_step_patterns}));
        for (const std::string_view step : split(steps, ';', EmptyParts::skip)) {
            text += "  - {at: " + std::to_string(at_ms) + "ms, do: " + std::string{step} +
                    ", optional: true}\n";
            at_ms += draw.percent(25) ? draw.number(10, 2'000) : draw.number(4'000, 16'000);
        }
        at_ms += draw.number(100, 20'000);
    }
    return text + "phases: [{name: chaos, for: " + std::to_string(at_ms / 1000 + 10) +
           "s}, {name: liveness, converge: 90m}]\n";
}

}  // namespace drover::sim
