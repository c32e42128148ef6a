// Imported states hold no secrets, stay at rest, and react to faults.
#include <gtest/gtest.h>

#include "engine/scheduler/reconcile/changes.hpp"
#include "engine/schema/entry.pb.h"
#include "sim/scenario/import/allowlist.hpp"
#include "sim/scenario/import/imported_state.hpp"
#include "sim/tools/crash_points/crash_points.hpp"
#include "tests/long_form.hpp"
#include "tests/sim/scenario/import/snapshots.hpp"

namespace drover::sim {
namespace {

ImportedStatePtr imported_shop() { return import_state(parse_backup(shop_snapshot()).value()); }

RunReport run_imported(const ImportedStatePtr& state, const std::string& more) {
    return run(scenario_with("cluster: {state: x}\n" + more, state), 1, nullptr);
}

// Sets every text to the path of its field.
void plant_paths(google::protobuf::Message& message, const std::string& path) {
    const auto& access = *message.GetReflection();
    access.MutableUnknownFields(&message)->AddLengthDelimited(9999, ".unknown.");
    for (int i = 0; i < message.GetDescriptor()->field_count(); ++i) {
        const auto* const field = message.GetDescriptor()->field(i);
        const std::string own = path + field->name() + ".";
        if (field->cpp_type() == field->CPPTYPE_STRING) {
            field->is_repeated() ? access.AddString(&message, field, own)
                                 : access.SetString(&message, field, own);
        } else if (field->message_type() != nullptr && std::ranges::count(path, '.') < 8) {
            plant_paths(field->is_repeated() ? *access.AddMessage(&message, field)
                                             : *access.MutableMessage(&message, field),
                        own);
        }
    }
}

TEST(Import, clears_every_field_that_can_hold_a_secret) {
    schema::Allocation allocation;  // it embeds a job
    schema::Node node;
    schema::Namespace name;
    schema::NodePool pool;
    std::string before, after;
    for (auto* const message :
         std::initializer_list<google::protobuf::Message*>{&allocation, &node, &name, &pool}) {
        plant_paths(*message, ".");
        before += message->SerializeAsString();
        keep_allowed_fields(*message);
        after += message->SerializeAsString();
    }
    for (const std::string field : {"env",
                                    "config",
                                    "meta",
                                    "templates",
                                    "artifacts",
                                    "vault",
                                    "consul",
                                    "secrets",
                                    "identities",
                                    "actions",
                                    "job.payload",
                                    "dispatch_idempotency_token",
                                    "nomad_token_id",
                                    "secret_id",
                                    "tags",
                                    "header",
                                    "body",
                                    "path",
                                    "args",
                                    "command",
                                    "connect",
                                    "mount_options",
                                    "policy",
                                    "ui",
                                    "links",
                                    "description",
                                    "client_description",
                                    "health_description",
                                    "message",
                                    "details",
                                    "driver_error",
                                    "download_error",
                                    "accessor_id",
                                    "user",
                                    "dns",
                                    "unknown"}) {
        EXPECT_NE(before.find("." + field + "."), before.npos) << field;
        EXPECT_EQ(after.find("." + field + "."), after.npos) << field;
    }
    EXPECT_NE(after.find(".constraints.r_target."), after.npos);
}

TEST(Import, keeps_only_the_metadata_and_tables_that_placement_needs) {
    const Backup backup = parse_backup(shop_snapshot()).value();
    ASSERT_GT(backup.view.tables().of<state::Variables>().size(), 0U);
    auto job = std::make_shared<schema::Job>(*backup.view.job({"default", "web"}));
    job->add_spreads()->set_attribute("${meta.zone}");
    Scrubber scrubber;
    (void)scrubber.job(job);
    const auto imported = import_state(backup, scrubber);
    EXPECT_FALSE(state_file_bytes(*imported).contains("PLANTED"));
    ASSERT_EQ(imported->nodes[0]->meta_size(), 1);
    EXPECT_EQ(imported->nodes[0]->meta(0).value(), "a");
    EXPECT_EQ(imported->view.tables().of<state::Variables>().size(), 0U);
    EXPECT_EQ(imported->view.tables().of<state::RootKeys>().size(), 0U);
    EXPECT_FALSE(server::load_snapshot(state_file_bytes(*imported), {})) << "no server restores it";
}

TEST(Import, a_change_of_a_removed_field_still_replaces_the_tasks) {
    const state::JobPtr old = parse_backup(shop_snapshot())->view.job({"default", "web"});
    auto scaled = std::make_shared<schema::Job>(*old),
         changed = std::make_shared<schema::Job>(*old);
    scaled->mutable_task_groups(0)->set_count(9);
    changed->mutable_task_groups(0)->mutable_tasks(0)->add_env()->set_key("PASSWORD");
    Scrubber scrubber;
    const state::JobPtr copy = scrubber.job(old);
    EXPECT_FALSE(scheduler::needs_replacement(copy, scrubber.job(scaled), "group"));
    EXPECT_TRUE(scheduler::needs_replacement(copy, scrubber.job(changed), "group"));
}

TEST(Import, nothing_moves_without_a_fault) {
    const RunReport report = run_imported(imported_shop(), R"yaml(
check:
  always: ["tasks.running(cache) == 5 && count(task.started) == 0 && count(task.stopped) == 0"]
  eventually: ["alloc.total(web) == 3 && service.passing(web) == 3"]
)yaml");
    EXPECT_EQ(report.message, "");
}

// An imported task has no handle, as if the damage had hit that too.
TEST(Import, a_task_is_stopped_although_all_its_records_are_damaged) {
    const RunReport report = run_imported(imported_shop(), R"yaml(
timeline: [{at: 5s, do: rot, target: nodes}, {at: 5100ms, do: rot, target: nodes},
           {at: 5200ms, do: rot, target: nodes}, {at: 5300ms, do: rot, target: nodes},
           {at: 5400ms, do: rot, target: nodes}, {at: 5500ms, do: rot, target: nodes}]
phases: [{name: chaos, for: 10s}, {name: liveness, converge: 10m}]
)yaml");
    EXPECT_EQ(report.message, "");
}

TEST(Import, a_template_restarts_its_task_only_when_its_service_changes) {
    const Scenario shop = scenario_with(R"(
cluster: {nodes: [{count: 3}]}
load:
  - job: {id: db, count: 2, at: 2s, service: {check: 5s}}
  - job:
      at: 5s
      hcl: |
        job "api" {
          group "main" {
            task "app" {
              driver = "exec"
              template {
                destination = "local/db"
                data        = "{{ nomadService `db` }}"
              }
            }
          }
        }
)");
    const auto state =
        import_state(parse_backup(snapshot_at(shop, std::chrono::seconds{30})).value());
    for (const auto& [step, restarts] : std::map<std::string, std::uint64_t>{
             {"crash, target: leader, restart: 5s", 0}, {"scale-job, job: db, count: 1", 1}}) {
        const RunReport report = run_imported(state, "timeline: [{at: 10s, do: " + step + "}]");
        EXPECT_EQ(report.message, "") << step;
        EXPECT_EQ(report.marks.count("task.started"), restarts) << step;
    }
}

// Imported nodes start from the records that a takeover from Nomad writes.
TEST(Import, adopted_tasks_survive_a_crash_at_any_point) {
    const Scenario takeover = scenario_with(R"yaml(
cluster: {state: x}
timeline:
  - {at: 0s, do: hold-cluster}
  - {at: 20s, do: release-cluster}
phases: [{name: chaos, for: 25s}, {name: liveness, converge: 5m}]
check:
  imported_tasks: keep-running
  always: ["count(task.started) == 0"]
  sometimes: [mark(cluster.held), mark(cluster.released)]
)yaml",
                                            imported_shop());
    std::vector<CrashCase> cases;
    for (const CrashCase& one : survey_crash_points(takeover, 1).cases) {
        if (one.target.starts_with("node") || one.point % quick_or_long(41U, 1U) == 0)
            cases.push_back(one);
    }
    EXPECT_GT(cases.size(), 50U);
    for (const auto& [crash, report] : try_crashes(takeover, 1, cases, {.threads = 2}).failures)
        ADD_FAILURE() << crash.step() << ": " << report.message;
}

TEST(Import, verbs_act_on_imported_jobs_and_nodes) {
    const std::string steps = R"(
timeline:
  - {at: 5s, do: scale-job, job: web, count: 2}
  - {at: 10s, do: lose, target: node(name=node-3)}
  - {at: 20s, do: register-job, job: cache, count: 4}
)";
    EXPECT_EQ(
        run_imported(imported_shop(), steps + "check: {eventually: [alloc.current(cache) == 4, "
                                              "tasks.running(web) == 2]}")
            .message,
        "");
    EXPECT_EQ(run_imported(imported_shop(), steps + "check: {imported_tasks: keep-running}").check,
              "imported-tasks");
}

TEST(Import, a_running_lifecycle_hook_ends) {
    const Scenario slow_start = scenario_with(R"(
cluster: {nodes: [{count: 1}]}
load:
  - job:
      tasks: [{name: init, run_for: 1h}]
      hcl: |
        job "web" {
          group "web" {
            task "app" { driver = "exec" }
            task "init" {
              driver = "exec"
              lifecycle { hook = "prestart" }
            }
          }
        }
)");
    const auto backup = parse_backup(snapshot_at(slow_start, std::chrono::seconds{10}));
    EXPECT_EQ(run_imported(import_state(backup.value()), "").marks.count("task.started"), 1U);
}

TEST(Import, states_of_the_swarm_survive_faults) {
    const Scenario swarm = scenario_with("budget: {sim: 2h}\nswarm: {draw: everything}");
    const char* const wanted = std::getenv("DROVER_IMPORT_SEEDS");
    for (std::uint64_t seed = 1;
         seed <= (wanted != nullptr ? std::stoull(wanted) : quick_or_long(2U, 12U)); ++seed) {
        const auto backup = parse_backup(snapshot_at(swarm, std::nullopt, seed));
        ASSERT_TRUE(backup) << seed << ": " << backup.error().message;
        const RunReport report = run_imported(import_state(*backup), R"(
timeline:
  - {at: 10s, do: crash, target: leader, restart: 5s}
  - {at: 20s, do: lose, target: node(random), for: 50s}
phases: [{name: chaos, for: 80s}, {name: liveness, converge: 20m}]
)");
        EXPECT_EQ(report.message, "") << "seed " << seed;
    }
}

TEST(Import, refuses_damaged_and_foreign_files) {
    const std::string& good = shop_snapshot();
    for (std::size_t at = 0; at < good.size(); at += 97) {
        std::string changed = good;
        changed[at] ^= 1;
        EXPECT_FALSE(parse_backup(changed)) << at;
        EXPECT_FALSE(parse_backup(good.substr(0, at))) << at;
    }
}

}  // namespace
}  // namespace drover::sim
