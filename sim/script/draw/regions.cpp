// Draws a federation with multiregion jobs. See sections.hpp.
#include <algorithm>

#include "sim/script/draw/sections.hpp"

namespace drover::sim {
namespace {

constexpr std::string_view regional_faults = R"(
swarm:
  families: [crash, pause, partition, loss, small-snapshots, agent-crash]
  share: 20%
  stability: {min: 1s, max: 8s}
)";

constexpr std::uint64_t federation_chaos_seconds = 150;
constexpr std::uint64_t first_sure_second = 15, first_cut_second = 55;

// The steps call for replacements, also while the region waits for its turn. Slow starts make
// a deployment fail in one region only.
constexpr std::string_view region_pattern = R"(
    cluster:
      servers: <1|1|3>
      nodes: [{count: 2}]
      knobs: {election_timeout: 1s, tick: 250ms, acl: <@acl>}
    <35%world: {tasks: {start: uniform(0s..<8..20>s)}}>
    timeline:
      - {at: <10..40>s, every: <6..30>s, do: <stop-allocations|exit-tasks, code: 1>,
         target: node(<1|2>), optional: true}
      - {when: "deployment.pending(web) && alloc.running(web) != 0", do: stop-allocations,
         target: nodes, optional: true}
      <@restore>
)";

// The snapshot lacks some shared objects and job versions, and has others that were deleted since.
constexpr std::string_view restore_pattern =
    "- {id: save, at: <20..70>s, do: save-snapshot}\n"
    "      - {after: save + <8..70>s, do: restore-snapshot}";

constexpr std::string_view shared_job_pattern = R"(
      count: <0|0|2>
      update: {max_parallel: <1|2>, min_healthy_time: <1..4>s, healthy_deadline: 8s,
               progress_deadline: 10s<30%, auto_revert: true><@canary>}
      strategy: {max_parallel: <0|1|1|1|2|2><|, on_failure: fail_all|, on_failure: fail_local>}
      regions:
)";

constexpr std::string_view regional_keys_pattern =
    "<70%, count: <0|1|2|2|3>><40%, datacenter: <dc1|'dc*'>><30%, pool: all><40%, meta: <a|b>>}\n";

// Before the first cut, each of these requests must succeed, whichever region gets it.
std::string draw_sure_steps(Drawer& draw) {
    std::vector<std::string> requests{"put-namespace, name: team",
                                      "put-pool, name: edge",
                                      "put-quota, name: shared",
                                      "read",
                                      "plan-job, job: <web|api>, revision: 1",
                                      "delete-namespace, name: team",
                                      "<delete-pool, name: edge|delete-quota, name: shared>"};
    if (draw.text("<@acl>") == "true") {
        requests.insert(
            requests.end(),
            {"put-policy, name: ops", "put-role, name: ops", "put-auth-method, name: sso",
             "put-binding-rule, name: sso", "create-token, name: ci, global: true",
             "delete-token, name: ci", "delete-auth-method, name: sso"});
    }
    if (draw.percent(40))
        requests.insert(requests.end(),
                        {"set-authority, name: west", "read", "read", "put-pool, name: core"});
    std::string steps;
    std::uint64_t at = first_sure_second;
    for (const std::string& request : requests) {
        steps += draw.text("    - {at: " + std::to_string(at += 2) + "s, in: <east|west>, do: " +
                           request + "<30%, region: <east|west>>, within: 1900ms}\n");
    }
    return steps;
}

// A rollback may overtake a request for its job.
std::string draw_rollout_steps(Drawer& draw, bool has_rollbacks, bool may_be_calm) {
    draw.define("job", "job: <web|api>, optional: true");
    draw.define("run", "run-job, <@job>, revision: <1..50><10%, broken: true>");
    draw.define("other",
                "<unblock, <@job>|revert-job, <@job>, version: <0..3>|cut, for: <2..20>s|"
                "stop-job, <@job>, global: <true|false>>");
    draw.define("sure",
                "<run-job, revision: <1..50>|run-job, revision: <1..50>|run-job, revision: 1|"
                "stop-job, global: true>, job: <web|api>");
    const bool begins_calmly = may_be_calm && draw.percent(60);
    std::string steps = "  timeline:\n" + (begins_calmly ? draw_sure_steps(draw) : "");
    for (std::uint64_t at = 8; at < federation_chaos_seconds; at += draw.number(3, 25)) {
        std::string request = "<<@run>|<@run>|<@other>>";
        if (begins_calmly && at < first_cut_second)
            request = at < first_sure_second || has_rollbacks ? "<@run>" : "<@sure>";
        steps += draw.text("    - {at: " + std::to_string(at) +
                           "s, in: <east|west>, do: " + request + "}\n");
    }
    return steps;
}

}  // namespace

std::string draw_federation(Drawer draw) {
    std::vector<std::string> names{"east", "west"};
    if (draw.percent(70)) names.emplace_back("south");
    draw.define("acl", draw.text("<true|true|false>"));
    draw.define("canary", "<20%, canary: 1, auto_promote: true>");
    std::string text = "phases: [{name: chaos, for: " + std::to_string(federation_chaos_seconds) +
                       "s}, {name: liveness, converge: 15m}]\nregions:\n";
    const std::string restored = draw.text("<35%<east|east|west>>");
    for (const std::string& name : names) {
        draw.define("restore", name == restored ? std::string{restore_pattern} : "");
        text += "  - name: " + name + draw.text(region_pattern);
    }
    text += "federation:\n  authority: east\n  jobs:\n";
    for (const std::string id : {"web", "api"}) {
        text += "    - id: " + id + draw.text(shared_job_pattern);
        for (const std::string& name : names)
            text += "        - {name: " + name + draw.text(regional_keys_pattern);
        std::ranges::reverse(names);
    }
    // A multiregion job needs all of its regions at once, so few rollouts survive random faults.
    if (draw.percent(restored.empty() ? 70 : 25))
        return text + draw_rollout_steps(draw, text.contains("auto_revert"), restored.empty());
    return text + "  swarm: true" + std::string{regional_faults};
}

}  // namespace drover::sim
