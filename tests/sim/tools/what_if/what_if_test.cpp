// What-ifs about a small simulated cluster.
#include "sim/tools/what_if/what_if.hpp"

#include <gtest/gtest.h>

#include "sim/tools/what_if/report.hpp"
#include "tests/sim/scenario/import/snapshots.hpp"

namespace drover::sim {
namespace {

using namespace std::chrono_literals;

Result<std::vector<WhatIfOutcome>> ask_shop(const Question& question,
                                            const std::string& snapshot = shop_snapshot()) {
    return prepare_what_if(parse_backup(snapshot).value(), question)
        .and_then([](const WhatIf& what_if) { return run_what_if(what_if); });
}

JobOutcome job_in(const WhatIfOutcome& outcome, const std::string& id) {
    const auto found =
        std::ranges::find(outcome.jobs, state::JobKey{"default", id}, &JobOutcome::job);
    return found != outcome.jobs.end() ? *found : throw std::runtime_error{id + " is not affected"};
}

TEST(WhatIf, names_what_no_longer_fits) {
    const WhatIfOutcome outcome = ask_shop({.lost_nodes = {"node-3"}}).value().front();
    EXPECT_FALSE(outcome.survives());
    const JobOutcome web = job_in(outcome, "web");
    EXPECT_EQ((std::tuple{web.before, web.running, web.blocked, web.recovers}),
              (std::tuple{3, 2, 1, false}));
    EXPECT_TRUE(web.reason.contains("distinct_hosts")) << web.reason;
    EXPECT_EQ(job_in(outcome, "agent").missing, 0) << "a system job needs no instance there";
}

TEST(WhatIf, an_outage_lasts_until_the_servers_notice_it) {
    Question question{.lost_nodes = {"node-3"}, .new_nodes = {"node-1=1"}};
    const WhatIfOutcome outcome = ask_shop(question).value().front();
    EXPECT_TRUE(outcome.survives());
    EXPECT_EQ(job_in(outcome, "web").lowest, 2);
    EXPECT_GT(job_in(outcome, "web").degraded_for, 10s);
    EXPECT_LT(job_in(outcome, "web").degraded_for, 35s);
    for (const std::string server : {"server-1", "server-2", "server-3"}) {
        question.lost_servers = {server};  // a new leader waits for failover_heartbeat_ttl
        EXPECT_GT(job_in(ask_shop(question).value().front(), "web").degraded_for, 300s);
    }
}

migration::Findings release_after(const std::string& step) {
    const std::string snapshot = snapshot_at(scenario_with(R"(
cluster: {servers: {count: 1}, nodes: [{count: 2}]}
load: [{job: {id: web, count: 2, at: 2s}}]
timeline: [{at: 20s, do: hold-cluster}, {at: 22s, do: )" + step +
                                                           "}]"),
                                             30s);
    return ask_shop({.evaluates_all = true, .releases = true}, snapshot).value().front().release;
}

TEST(WhatIf, a_release_names_each_stop_that_was_ordered_during_the_hold) {
    EXPECT_TRUE(release_after("accept-jobs").empty());
    for (const auto& [step, reason] : std::map<std::string, std::string>{
             {"stop-job, job: web", "stops: its job is stopped"},
             {"scale-job, job: web, count: 0", "stops: its group is scaled down"},
             {"register-job, job: web", "stops: version 1 of its job is rolled out"}}) {
        const migration::Findings effects = release_after(step);
        EXPECT_EQ(std::ranges::count_if(effects,
                                        [&](const migration::Finding& one) {
                                            return one.kind == migration::Finding::Kind::ordered &&
                                                   one.text.ends_with(reason);
                                        }),
                  2)
            << step;
    }
}

TEST(WhatIf, survive_puts_the_lost_quorum_first) {
    const auto outcomes = ask_shop({.survive = "datacenter"}).value();
    ASSERT_EQ(outcomes.size(), 2U);
    EXPECT_EQ(outcomes[0].change, "datacenter east is lost");
    EXPECT_FALSE(outcomes[0].keeps_quorum());
    EXPECT_TRUE(outcomes[1].keeps_quorum());
    EXPECT_EQ(job_in(outcomes[1], "web").before, 3) << "each case starts from the same state";
}

TEST(WhatIf, scaling_down_is_no_outage_and_scaling_up_stops_at_the_capacity) {
    const WhatIfOutcome down = ask_shop({.scalings = {"cache=1"}}).value().front();
    EXPECT_TRUE(down.survives());
    EXPECT_EQ(job_in(down, "cache").degraded_for, 0s);
    const JobOutcome up =
        job_in(ask_shop({.scalings = {"cache/group=12"}}).value().front(), "cache");
    EXPECT_EQ((std::pair{up.running, up.blocked}), (std::pair{9L, 3L}));
}

TEST(WhatIf, a_job_that_is_blocked_twice_reports_its_latest_shortage) {
    const Scenario full = scenario_with(R"(
cluster: {nodes: [{count: 3, mem: 3GiB}]}
load: [{job: {id: cache, count: 12, mem: 1GiB, at: 3s}}]
)");
    const auto outcomes = ask_shop({.lost_nodes = {"node-3"}}, snapshot_at(full, 20s));
    const JobOutcome cache = job_in(outcomes.value().front(), "cache");
    EXPECT_EQ((std::pair{cache.running, cache.blocked}), (std::pair{6L, 6L}));
}

TEST(WhatIf, a_service_that_runs_but_does_not_serve_is_called_down) {
    const Scenario sick = scenario_with(R"(
cluster: {nodes: [{count: 2}]}
load:
  - job: {id: sick, count: 2, at: 3s, service: {check: 5s, hangs_after: 20s}}
  - job: {id: worse, count: 1, at: 5s, service: {check: 5s, hangs_after: 25s}}
  - job: {id: well, count: 1, at: 3s}
)");
    const auto outcomes = ask_shop({.scalings = {"well=2"}}, snapshot_at(sick, 40s)).value();
    const JobOutcome job = job_in(outcomes.front(), "sick");
    EXPECT_EQ((std::tuple{job.before, job.running, job.missing, job.stays_down}),
              (std::tuple{0, 0, 2, true}));
    EXPECT_TRUE(outcomes.front().survives()) << "the change has not taken it down";
    EXPECT_TRUE(what_if_text(outcomes).contains("The job sick has been down for"));
    EXPECT_TRUE(what_if_text(outcomes).contains("In all, 2 jobs were already down."));
    EXPECT_FALSE(job_in(outcomes.front(), "well").was_down());
}

TEST(WhatIf, an_outage_begins_with_the_order_to_stop) {
    const Scenario slow = scenario_with(R"(
cluster: {nodes: [{count: 2}]}
load:
  - job:
      at: 3s
      hcl: |
        job "slow" {
          group "main" {
            shutdown_delay = "90s"
            service {
              name     = "slow"
              provider = "nomad"
            }
            task "app" {
              driver = "raw_exec"
              config { command = "/bin/app" }
            }
          }
        }
)");
    const std::string snapshot = snapshot_at(slow, 30s);
    const Backup backup = parse_backup(snapshot).value();
    const std::string node{(*backup.view.allocations().begin())->body.node_name()};
    const WhatIfOutcome outcome = ask_shop({.drained_nodes = {node}}, snapshot).value().front();
    EXPECT_GE(job_in(outcome, "slow").outage, 90s);
    EXPECT_FALSE(outcome.survives());
}

TEST(WhatIf, a_cluster_that_has_not_settled_does_not_count_as_surviving) {
    EXPECT_FALSE(ask_shop({.scalings = {"cache=6"}, .horizon = "1s"}).value().front().survives());
}

TEST(WhatIf, errors_name_the_value_and_the_remedy) {
    for (const auto& [question, text] : std::vector<std::pair<Question, std::string>>{
             {{}, "no change is named"},
             {{.lost_datacenters = {"north"}}, "choose from east, west"},
             {{.lost_pools = {"gpu"}}, "\"gpu\": there is no such pool"},
             {{.drained_nodes = {"node-9"}}, "no such node"},
             {{.scalings = {"web"}}, "NAME=COUNT"},
             {{.new_nodes = {"node-1=10001"}}, "from 0 to 10000"},
             {{.survive = "rack"}, "datacenter or node"}}) {
        const auto result = ask_shop(question);
        ASSERT_FALSE(result) << text;
        EXPECT_TRUE(result.error().message.contains(text)) << result.error().message;
    }
}

}  // namespace
}  // namespace drover::sim
