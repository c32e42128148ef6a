// What-ifs whose answer depends on templates, hooks, delays, waits or a broken version.
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <random>

#include "sim/tools/what_if/report.hpp"
#include "sim/tools/what_if/what_if.hpp"
#include "tests/sim/scenario/import/snapshots.hpp"

namespace drover::sim {
namespace {

using namespace std::chrono_literals;

std::string hcl_job(const std::string& id, const std::string& group, const std::string& task = {}) {
    return "job \"" + id + "\" {\ngroup \"main\" {\n" + group +
           "\ntask \"app\" {\ndriver = \"raw_exec\"\nconfig { command = \"/bin/app\" }\n" + task +
           "\n}\n}\n}\n";
}

std::string hcl_service(const std::string& name, const std::string& more = "provider = \"nomad\"") {
    return "network {\nport \"p\" {}\n}\nservice {\nname = \"" + name + "\"\nport = \"p\"\n" +
           more + "\n}\n";
}

std::string hcl_template(const std::string& text, const std::string& more = {}) {
    return "template {\ndestination = \"local/file\"\ndata = <<EOT\n" + text + "\nEOT\n" + more +
           "\n}\n";
}

std::string hcl_hook(const std::string& hook, const std::string& command) {
    return "task \"hook\" {\ndriver = \"raw_exec\"\nlifecycle { hook = \"" + hook +
           "\" }\nconfig {\ncommand = \"/bin/sh\"\nargs = [\"-c\", \"" + command + "\"]\n}\n}\n";
}

const std::string on_first_node =
    "affinity {\nattribute = \"$${node.unique.name}\"\nvalue = \"node-1\"\nweight = 100\n}\n";
const std::string off_first_node =
    "constraint {\nattribute = \"$${node.unique.name}\"\noperator = \"!=\"\nvalue = "
    "\"node-1\"\n}\n";
const std::string with_check =
    "provider = \"nomad\"\ncheck {\ntype = \"tcp\"\ninterval = \"5s\"\ntimeout = \"1s\"\n}";
const std::string slow_start = "env { SIM_START_NS = \"70000000000\" }\n";
// A scenario gives this to its jobs, so a file without it would replace their tasks.
const std::string same_revision = "env { REVISION = 1 }\n";
const std::string surging_db = on_first_node + "migrate { max_surge = 1 }\n";
const std::string reads_db = R"({{ range nomadService "db" }}{{ .Port }}{{ end }})";

// `keys` go beside `hcl`.
std::string load_entry(const std::string& hcl, const std::string& keys = "at: 2s") {
    return "  - job: {" + keys + ", hcl: " + schema::print_json(hcl) + "}\n";
}

std::string snapshot_with(const std::string& load, Duration time = 30s, int nodes = 3) {
    return snapshot_at(
        scenario_with("cluster: {servers: 1, nodes: [{count: " + std::to_string(nodes) +
                      "}]}\nphases: [{name: chaos, for: 10m}]\nload:\n" + load),
        time);
}

struct Prediction {
    WhatIfOutcome outcome;
    std::string text;  // or the error

    [[nodiscard]] JobOutcome job(const std::string& id) const {
        const auto found =
            std::ranges::find(outcome.jobs, state::JobKey{"default", id}, &JobOutcome::job);
        return found != outcome.jobs.end() ? *found : JobOutcome{};
    }
};

Prediction predict(const std::string& snapshot, Question question, const std::string& hcl = {}) {
    const auto file = std::filesystem::temp_directory_path() /
                      ("what-if-" + std::to_string(std::random_device{}()) + ".hcl");
    if (!hcl.empty()) {
        std::ofstream{file} << hcl;
        question.job_files = {file.string()};
    }
    question.seeds = 1;
    const auto outcomes =
        prepare_what_if(parse_backup(snapshot).value(), question).and_then([](const WhatIf& one) {
            return run_what_if(one);
        });
    std::filesystem::remove(file);
    if (!outcomes) return {{}, outcomes.error().message};
    return {outcomes->front(), what_if_text(*outcomes)};
}

void expect_answer(const Prediction& prediction, Survival verdict, const std::string& words) {
    EXPECT_TRUE(prediction.outcome.verdict() == verdict && prediction.text.contains(words))
        << "expected verdict " << static_cast<int>(verdict) << " and: " << words << "\n"
        << prediction.text;
}

void expect_outage(const Prediction& prediction, const std::string& job, Duration least,
                   Duration most) {
    const Duration outage = prediction.job(job).outage;
    EXPECT_TRUE(outage >= least && outage <= most) << prediction.text;
}

const Question drain_first{.drained_nodes = {"node-1"}};

std::string db_and_api(const std::string& block, const std::string& db = hcl_service("db")) {
    return snapshot_with(
        load_entry(hcl_job("db", surging_db + db)) +
            load_entry(hcl_job("api", "count = 3\n" + off_first_node, slow_start + block),
                       "at: 5s"),
        100s);
}

TEST(WhatIfTemplates, a_database_that_moves_restarts_all_its_readers) {
    const std::string snapshot = db_and_api(hcl_template(reads_db));
    const std::string state = state_file_bytes(*import_state(parse_backup(snapshot).value()));
    for (const std::string& file : {snapshot, state}) {
        const Prediction drain = predict(file, drain_first);
        expect_answer(drain, Survival::fails,
                      "its template restarts it when the service db changes");
        expect_outage(drain, "api", 65s, 145s);
        expect_outage(drain, "db", 0s, 0s);
    }
    const Prediction other = predict(snapshot, {.new_nodes = {"node-1=1"}});
    expect_answer(other, Survival::survives, "No job is affected");
}

TEST(WhatIfTemplates, the_block_decides_what_a_change_does) {
    for (const auto& [more, words] :
         std::map<std::string, std::string>{{"change_mode = \"signal\"", "without a restart"},
                                            {"change_mode = \"noop\"", "without a restart"},
                                            {"once = true", "keep the addresses from their start"},
                                            {"rolling = true", "its template restarts it"}}) {
        const Prediction drain = predict(db_and_api(hcl_template(reads_db, more)), drain_first);
        expect_answer(drain, Survival::survives, words);
        expect_outage(drain, "api", 0s, 0s);
    }
    const Prediction late =
        predict(db_and_api(hcl_template(reads_db, "wait {\nmin = \"3m\"\n}")), drain_first);
    expect_outage(late, "api", 65s, 75s);
    EXPECT_GT(late.job("api").instances.begin()->first, 3min);
}

TEST(WhatIfTemplates, a_service_of_consul_restarts_its_readers_too) {
    const std::string block = hcl_template(R"({{ range service "db" }}{{ .Port }}{{ end }})");
    expect_outage(predict(db_and_api(block, hcl_service("db", "")), drain_first), "api", 65s, 145s);
}

TEST(WhatIfTemplates, a_computed_name_is_unknown_if_a_restart_exceeds_the_limit) {
    const std::string snapshot = db_and_api(hcl_template(R"({{ nomadService (env "NAME") }})"));
    expect_answer(predict(snapshot, drain_first), Survival::cannot_tell,
                  "does not show which services it reads");
    expect_answer(predict(snapshot, {.drained_nodes = {"node-1"}, .max_outage = "5m"}),
                  Survival::survives, "do not show which services they read");
}

TEST(WhatIfTemplates, a_renamed_service_or_tag_leaves_its_readers_without_it) {
    const std::string tagged = "provider = \"nomad\"\ntags = [\"primary\"]";
    const std::string snapshot =
        db_and_api(hcl_template(R"({{ nomadService "primary.db" }})", "change_mode = \"noop\""),
                   hcl_service("db", tagged));
    for (const std::string& service : {hcl_service("db-main", tagged), hcl_service("db")})
        expect_answer(
            predict(snapshot, {}, hcl_job("db", surging_db + service, same_revision)),
            Survival::fails,
            "api reads the service db with the tag primary, which loses its last instance");
}

TEST(WhatIfTemplates, a_new_version_that_reads_an_unknown_tag_is_doubted) {
    const std::string block = hcl_template(R"({{ range nomadService "hush.db" }}{{ end }})");
    const Prediction next = predict(db_and_api(hcl_template(reads_db)), {},
                                    hcl_job("api", "count = 3\n" + off_first_node, block));
    expect_answer(next, Survival::cannot_tell, "db with an unknown tag, which has no instance");
    EXPECT_FALSE(next.text.contains("hush")) << next.text;
}

TEST(WhatIfTemplates, a_new_job_that_reads_a_misspelt_service_is_named) {
    const std::string block = hcl_template(R"({{ range nomadService "bd" }}{{ end }})");
    expect_answer(predict(db_and_api(hcl_template(reads_db)), {}, hcl_job("new", "", block)),
                  Survival::survives,
                  "The service bd has no instance, and these jobs start without it: new.");
}

TEST(WhatIfTemplates, a_missing_variable_keeps_a_new_version_from_starting) {
    const std::string snapshot = snapshot_with(load_entry(hcl_job("web", "")));
    const auto run = [&](const std::string& text) {
        return predict(snapshot, {}, hcl_job("web", "", hcl_template(text)));
    };
    expect_answer(run(R"({{ with nomadVar "app/key" }}{{ end }})"), Survival::fails, "app/key");
    expect_answer(run(R"({{ if env "A" }}{{ nomadVar "app/key" }}{{ end }})"),
                  Survival::cannot_tell, "may read the variable app/key");
    expect_answer(run(R"({{ if nomadVarExists "app/key" }}{{ nomadVar "app/key" }}{{ end }})"),
                  Survival::survives, "");
}

std::string hooked(const std::string& hook, const std::string& command, const std::string& time,
                   const std::string& more = {}, int count = 1) {
    return snapshot_with(load_entry(hcl_job("web", "count = " + std::to_string(count) + "\n" +
                                                       on_first_node + hcl_hook(hook, command)),
                                    "at: 2s, tasks: [{name: hook, run_for: " + time + "}]") +
                             more,
                         150s);
}

TEST(WhatIfHooks, take_their_stated_or_observed_times_once) {
    const Prediction stated = predict(hooked("poststop", "sleep 90", "90s"), drain_first);
    expect_answer(stated, Survival::fails, "its poststop task \"hook\" has not ended");
    expect_outage(stated, "web", 90s, 97s);
    const Prediction observed = predict(hooked("prestart", "migrate", "40s"), drain_first);
    expect_answer(observed, Survival::survives, "");
    expect_outage(observed, "web", 40s, 47s);
    const std::string update = "timeline: [{at: 20s, do: register-job, job: web}]\n";
    expect_outage(predict(hooked("poststop", "flush", "90s", update), drain_first), "web", 90s,
                  97s);
}

TEST(WhatIfHooks, an_unknown_time_matters_only_while_nothing_serves) {
    expect_answer(predict(hooked("poststop", "flush", "90s"), drain_first), Survival::cannot_tell,
                  "until its poststop task hook ends");
    expect_answer(predict(hooked("poststop", "flush", "90s", "", 2), drain_first),
                  Survival::survives, "a hook that was never seen to finish");
}

TEST(WhatIfHooks, a_poststop_task_that_hangs_today_is_not_taken_to_end) {
    const std::string snapshot =
        hooked("poststop", "flush", "never",
               "timeline: [{at: 138s, do: scale-job, job: web, count: 1}]\n", 2);
    expect_answer(predict(snapshot, drain_first), Survival::cannot_tell, "has not ended after");
}

// The time of a snapshot is that of its latest change.
std::string late_job(std::chrono::seconds snapshot_time) {
    return load_entry(hcl_job("late", ""),
                      "at: " + std::to_string(snapshot_time.count() - 2) + "s");
}

TEST(WhatIfHooks, a_prestart_task_that_hangs_today_never_ends) {
    std::string web = hcl_job("web", hcl_hook("prestart", "migrate"), same_revision);
    web.insert(web.find("lifecycle"), "env {\nREVISION = 1\nSIM_BLOCKS_START = 1\n}\n");
    const std::string load = load_entry(web, "at: 2s, tasks: [{name: hook, run_for: never}]");
    for (const auto& [age, verdict] :
         {std::pair{20s, Survival::cannot_tell}, {90s, Survival::fails}}) {
        const std::string snapshot = snapshot_with(load + late_job(age), age);
        const Prediction again = predict(snapshot, {}, web);
        expect_answer(again, verdict, "web still lacks instances");
        const Prediction other = predict(snapshot, {.new_nodes = {"node-1=1"}});
        expect_answer(other, Survival::survives, "A hook of these jobs hangs today");
        for (const Prediction& one : {again, other})
            EXPECT_EQ((std::pair{one.job("web").running, one.job("web").missing}),
                      (std::pair{0L, 1L}));
    }
}

TEST(WhatIfHooks, a_poststop_task_that_hangs_today_concerns_only_its_own_job) {
    const std::string snapshot =
        hooked("poststop", "flush", "never",
               late_job(150s) + "timeline: [{at: 125s, do: register-job, job: web}]\n");
    const Prediction other =
        predict(snapshot, {}, hcl_job("api", "update { min_healthy_time = \"2m\" }"));
    expect_answer(other, Survival::survives, "its poststop task \"hook\" has not ended");
    EXPECT_EQ(other.job("web").running, 0) << other.text;
    const Prediction own = predict(snapshot, {}, hcl_job("web", hcl_hook("poststop", "flush")));
    expect_answer(own, Survival::cannot_tell, "has not ended after");
    EXPECT_EQ(own.job("web").outage, 0s) << own.text;
    for (const auto& row : parse_backup(snapshot).value().view.allocations()) {
        EXPECT_EQ(own.text.contains("allocation " + row->id.text().substr(0, 8)),
                  row->server_terminal())
            << own.text;
    }
}

TEST(WhatIfHooks, a_poststop_task_that_hangs_today_ends_only_with_its_node) {
    const std::string snapshot =
        hooked("poststop", "flush", "never",
               late_job(150s) + "timeline: [{at: 30s, do: register-job, job: web}]\n");
    const Prediction update = predict(snapshot, {}, hcl_job("web", hcl_hook("poststop", "flush")));
    expect_answer(update, Survival::fails, "The job is left with 0 of 1 instance");
    const Prediction loss = predict(snapshot, {.lost_nodes = {"node-1"}});
    EXPECT_EQ(loss.job("web").running, 1) << loss.text;
}

TEST(WhatIfMessages, show_the_real_state_of_deployments_and_nodes) {
    const std::string snapshot = snapshot_with(
        load_entry(hcl_job("web", on_first_node + "update { canary = 1 }\n")) +
            "timeline: [{at: 5s, do: lose, target: node(2)}, {at: 30s, do: register-job, job: "
            "web}]\n",
        120s, 2);
    const std::string refusal = predict(snapshot, {.scalings = {"web=2"}}).text;
    EXPECT_TRUE(refusal.contains("(running)")) << refusal;
    const std::string drain = predict(snapshot, {.drained_nodes = {"node-2"}}).text;
    EXPECT_TRUE(drain.contains("The node node-2 is down already.")) << drain;
}

TEST(WhatIfSeeds, the_lowest_count_is_that_of_any_seed) {
    const state::JobKey db{"default", "db"}, api{"default", "api"};
    WhatIfOutcome worst{
        .change = {},
        .jobs = {{.job = db, .before = 1, .outage = 10s}, {.job = api, .before = 2, .lowest = 1}}};
    worst.merge({.change = {},
                 .jobs = {{.job = db, .before = 1, .outage = 6s},
                          {.job = api, .before = 2, .outage = 4s, .outage_range = {4s, 4s}}}});
    EXPECT_EQ(worst.jobs[0].outage, 10s);
    EXPECT_EQ(worst.jobs[1].outage_range.second, 4s);
    EXPECT_EQ(worst.jobs[1].lowest, 0);
}

TEST(WhatIfDelays, nothing_serves_during_the_shutdown_delay_of_all_instances) {
    const std::string delay = "shutdown_delay = \"70s\"\n";
    const std::string group = "count = 3\nupdate { max_parallel = 3 }\n" + hcl_service("web");
    for (const auto& [of_group, of_task] :
         std::map<std::string, std::string>{{delay, ""}, {"", delay}}) {
        const Prediction update =
            predict(snapshot_with(load_entry(hcl_job("web", group + of_group, of_task))), {},
                    hcl_job("web", group + of_group, of_task + "env { RELEASE = 2 }"));
        expect_answer(update, Survival::fails, "exceeds --max-outage");
        expect_outage(update, "web", 70s, 77s);
    }
}

TEST(WhatIfDelays, a_quick_stop_does_not_hide_the_shutdown_delay_of_its_group) {
    const std::string web =
        hcl_job("web", "shutdown_delay = \"70s\"\n" + on_first_node + hcl_service("web"));
    const std::string snapshot = snapshot_with(
        load_entry(web) + "timeline: [{at: 10s, do: register-job, job: web}]\n", 120s);
    expect_outage(predict(snapshot, drain_first), "web", 70s, 77s);
}

TEST(WhatIfDelays, a_rolling_restart_by_a_template_includes_the_shutdown_delay) {
    const std::string api = "count = 2\nupdate { max_parallel = 2 }\nshutdown_delay = \"70s\"\n" +
                            off_first_node + hcl_service("api");
    const std::string snapshot = snapshot_with(
        load_entry(hcl_job("db", surging_db + hcl_service("db"))) +
        load_entry(hcl_job("api", api, hcl_template(reads_db, "rolling = true")), "at: 5s"));
    expect_outage(predict(snapshot, drain_first), "api", 65s, 155s);
}

TEST(WhatIfDelays, the_time_until_checks_pass_is_known_after_an_update_in_place) {
    const std::string web = hcl_job("web", on_first_node + hcl_service("web", with_check));
    const std::string snapshot =
        snapshot_with(load_entry(web, "at: 2s, ready_after: 80s") +
                          "timeline: [{at: 100s, do: scale-job, job: web, count: 1}]\n",
                      130s);
    expect_outage(predict(snapshot, drain_first), "web", 80s, 95s);
}

TEST(WhatIfDelays, an_outage_that_rests_on_an_unseen_stop_is_unknown) {
    const std::string snapshot =
        snapshot_with(load_entry(hcl_job("web", on_first_node, "kill_timeout = \"3m\"")));
    const Prediction drain = predict(snapshot, {.drained_nodes = {"node-1"}, .max_outage = "10s"});
    expect_answer(drain, Survival::cannot_tell, "None of them was seen to stop");
}

TEST(WhatIfDelays, a_known_stop_may_exceed_the_default_limit_of_the_nodes) {
    const std::string job = "job \"web\" {\ngroup \"main\" {\n" + on_first_node + R"(
task "app" {
  driver       = "mock_driver"
  kill_timeout = "3m"
  config {
    run_for    = "24h"
    kill_after = "2m"
  }
}
}
})";
    expect_outage(predict(snapshot_with(load_entry(job)), drain_first), "web", 120s, 123s);
}

TEST(WhatIfPlaces, a_node_on_which_the_job_has_just_failed_is_unknown) {
    const std::string policies =
        "restart {\nattempts = 0\nmode = \"fail\"\n}\nreschedule {\ndelay = \"5s\"\n}\n";
    const std::string snapshot =
        snapshot_with(load_entry(hcl_job("web", policies)) +
                          "timeline: [{at: 20s, do: exit-tasks, target: nodes, code: 1}]\n",
                      60s, 2);
    for (const auto& row : parse_backup(snapshot).value().view.allocations()) {
        if (row->terminal()) continue;
        expect_answer(predict(snapshot, {.drained_nodes = {std::string{row->body.node_name()}}}),
                      Survival::cannot_tell, "where its last instance has failed");
        return;
    }
    FAIL() << "the job is not rescheduled";
}

TEST(WhatIfWaits, a_drain_that_sits_until_its_deadline_is_named) {
    const Question drain{.drained_nodes = {"node-1"}, .drain_deadline = "3m"};
    const std::string service = hcl_job("web", on_first_node + "migrate { max_parallel = 0 }");
    expect_answer(predict(snapshot_with(load_entry(service)), drain), Survival::fails,
                  "the drain of node node-1 waits for its deadline");
    std::string batch = hcl_job("work", on_first_node);
    batch.insert(batch.find("group"), "type = \"batch\"\n");
    const Prediction work = predict(snapshot_with(load_entry(batch, "at: 2s, run_for: 1h")), drain);
    expect_answer(work, Survival::survives, "The drain lasts until its deadline. For ");
    ASSERT_FALSE(work.outcome.waits.empty());
    EXPECT_LT(std::chrono::abs(work.outcome.waits.front().length - 3min), 3s);
}

TEST(WhatIfWaits, a_drain_that_waits_for_a_quota_is_named) {
    const std::string snapshot =
        snapshot_with(load_entry(hcl_job("web", surging_db, "resources { memory = 300 }")) +
                      "timeline: [{at: 20s, do: set-quota, name: small, job: web, memory: 300}]\n");
    for (const std::string deadline : {"3m", "none"}) {
        const Prediction drain = predict(
            snapshot, {.drained_nodes = {"node-1"}, .drain_deadline = deadline, .horizon = "5m"});
        expect_answer(drain, Survival::fails, "waits for the quota small");
        EXPECT_FALSE(drain.text.contains("--horizon")) << drain.text;
    }
}

Prediction predict_broken(const std::string& update, const std::string& assumed,
                          const std::string& more = {}) {
    const std::string group =
        "count = 3\nupdate {\nhealthy_deadline = \"1m\"\n"
        "progress_deadline = \"2m\"\n" +
        update + "\n}\n" + more;
    return predict(snapshot_with(load_entry(hcl_job("web", group))), {.assumed_broken = assumed},
                   hcl_job("web", group, "env { RELEASE = 2 }"));
}

TEST(WhatIfBroken, a_rollback_costs_the_first_batch_until_the_deadline) {
    const std::string checked = hcl_service("web", with_check);
    for (const std::string assumed : {"crashes", "unhealthy"}) {
        const Prediction one = predict_broken("auto_revert = true", assumed, checked);
        expect_answer(one, Survival::survives, "reverts to version 0");
        ASSERT_EQ(one.outcome.rollbacks.size(), 1U);
        EXPECT_LT(std::chrono::abs(one.outcome.rollbacks[0].fails_after.value_or(0s) - 2min), 10s);
        EXPECT_EQ((std::pair{one.job("web").lowest, one.job("web").running}), (std::pair{2L, 3L}));
        EXPECT_GT(one.job("web").degraded_for, 2min);
        const Prediction all =
            predict_broken("auto_revert = true\nmax_parallel = 3", assumed, checked);
        expect_answer(all, Survival::fails, "reverts to version 0");
        expect_outage(all, "web", 120s, 145s);
    }
}

TEST(WhatIfRollouts, a_version_that_stalls_is_followed_to_its_revert) {
    const std::string group =
        "count = 2\nupdate {\nhealthy_deadline = \"1m\"\nprogress_deadline = \"2m\"\n"
        "auto_revert = true\n}\n";
    const std::string snapshot = snapshot_with(load_entry(hcl_job("web", group)));
    const std::string needs_variable = hcl_template(R"({{ nomadVar "app/key" }})");
    for (const auto& [task, obstacle] : std::map<std::string, std::string>{
             {needs_variable, "app/key"}, {"resources { memory = 900000 }", "memory"}}) {
        const Prediction one = predict(snapshot, {}, hcl_job("web", group, task));
        expect_answer(one, Survival::fails, "fails after 2m0s, and the job reverts to version 0");
        EXPECT_TRUE(one.job("web").reason.contains(obstacle)) << one.text;
        EXPECT_EQ((std::pair{one.job("web").running, one.job("web").missing}), (std::pair{2L, 0L}));
        const Prediction broken =
            predict(snapshot, {.assumed_broken = "crashes"}, hcl_job("web", group, task));
        expect_answer(broken, Survival::fails, "does not get all its instances healthy");
        EXPECT_TRUE(broken.job("web").reason.contains(obstacle)) << broken.text;
    }
    const Prediction cut =
        predict(snapshot, {.horizon = "1m"}, hcl_job("web", group, needs_variable));
    expect_answer(cut, Survival::fails, "1 instance of 1 job cannot run");
}

TEST(WhatIfBroken, without_auto_revert_the_harm_stays) {
    const Prediction rolling = predict_broken("", "crashes");
    expect_answer(rolling, Survival::fails, "left with 2 of 3 instances");
    expect_answer(rolling, Survival::fails, "`drover job revert web 0`");
    expect_answer(predict_broken("canary = 1", "crashes"), Survival::survives,
                  "keeps all its instances");
    expect_answer(predict_broken("auto_revert = true", "unhealthy"), Survival::fails,
                  "succeeds, because it watches no check");
}

// Version 1 would be stable 10 seconds later.
std::string half_rolled_out(const std::string& group) {
    return snapshot_with(load_entry(hcl_job("web", group, same_revision)) +
                             "timeline: [{at: 40s, do: register-job, job: web}]\n",
                         52s);
}

TEST(WhatIfBroken, a_file_cancels_the_rollout_that_runs) {
    const std::string group = "count = 2\nupdate {\nauto_revert = true\n}\n";
    expect_answer(predict(half_rolled_out(group), {.assumed_broken = "crashes"},
                          hcl_job("web", group, "env { RELEASE = 3 }")),
                  Survival::survives, "reverts to version 0");
    expect_answer(predict(half_rolled_out(on_first_node + group), drain_first), Survival::survives,
                  "deployments of these jobs end shortly before the change: web");
}

TEST(WhatIfBroken, a_file_that_only_calls_off_canaries_replaces_no_task) {
    const std::string group = "count = 2\nupdate {\ncanary = 1\n}\n";
    const std::string snapshot = half_rolled_out(group);
    const Prediction back =
        predict(snapshot, {.assumed_broken = "crashes"}, hcl_job("web", group, same_revision));
    EXPECT_TRUE(back.text.contains("replaces no task")) << back.text;
}

TEST(WhatIfBroken, errors_name_the_remedy) {
    const std::string web = hcl_job("web", "", same_revision),
                      snapshot = snapshot_with(load_entry(web));
    EXPECT_TRUE(
        predict(snapshot, {.assumed_broken = "slow"}, web).text.contains("crashes or unhealthy"));
    EXPECT_TRUE(predict(snapshot, {.assumed_broken = "crashes"}).text.contains("with --run"));
    EXPECT_TRUE(
        predict(snapshot, {.assumed_broken = "crashes"}, web).text.contains("replaces no task"));
}

}  // namespace
}  // namespace drover::sim
