// Tests the scenarios that `sim upgrade-proof` generates and the report that it prints.
// releases_test.cpp tests runs with loaded engines.
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <set>

#include "sim/scenario/reader/step_keys.hpp"
#include "sim/tools/upgrade_proof/report.hpp"
#include "sim/tools/upgrade_proof/schemas.hpp"
#include "sim/world/releases/releases.hpp"
#include "sim/world/releases/schema_comparison.hpp"

namespace drover::sim {
namespace {

TEST(UpgradeProof, generates_every_upgrade_path) {
    const auto cases = proof_cases({"0.2.0", "HEAD", {}, {}});
    ASSERT_TRUE(cases) << cases.error().message;
    std::set<std::string> names;
    for (const ProofCase& one : *cases) {
        names.insert(one.name);
        EXPECT_EQ(one.scenario.releases(), std::set<std::string>{"0.2.0"}) << one.name;
        EXPECT_GE(one.scenario.timeline.size(), one.scenario.cluster.servers) << one.name;
    }
    EXPECT_EQ(names.size(), cases->size());
    for (const char* name : {"servers in the order 3 1 2", "back after turn 3, and up again",
                             "5 servers, the leader as number 5"})
        EXPECT_TRUE(names.contains(name)) << name;
}

TEST(UpgradeProof, uses_the_cluster_of_the_like_scenario) {
    const std::string mine = R"(format: sim/1
name: mine
cluster: {servers: 5, nodes: [{count: 7, class: big}]}
load: [{job: {id: shop, count: 9, at: 1s}}]
timeline: [{at: 5s, do: crash, target: leader, restart: 2s}]
)";
    const auto cases = proof_cases({"0.2.0", "HEAD", mine, "mine.yaml"});
    ASSERT_TRUE(cases) << cases.error().message;
    for (const ProofCase& one : *cases) {
        EXPECT_EQ(one.scenario.cluster.servers, 5);
        ASSERT_EQ(one.scenario.cluster.nodes.size(), 1);
        EXPECT_EQ(one.scenario.cluster.nodes[0].kind, "big");
        EXPECT_EQ(one.scenario.jobs.at(0).id, "shop");
    }
    const auto wrong = proof_cases({"0.2.0", "HEAD", "format: sim/2\nname: x\n", "mine.yaml"});
    ASSERT_FALSE(wrong);
    EXPECT_TRUE(wrong.error().message.starts_with("mine.yaml:1:")) << wrong.error().message;
}

TEST(UpgradeProof, a_single_value_stands_for_a_list_of_one) {
    const std::string mine = R"(format: sim/1
name: mine
cluster: {servers: 3, nodes: {count: 2}}
load: {job: {id: shop, count: 2, at: 1s}}
check: {eventually: alloc.running(shop) == 2}
)";
    const auto cases = proof_cases({"0.2.0", "HEAD", mine, "mine.yaml"});
    ASSERT_TRUE(cases) << cases.error().message;
    const Scenario& first = cases->front().scenario;
    EXPECT_EQ(first.cluster.nodes.at(0).release, "0.2.0");
    EXPECT_EQ(first.checks.eventually.size(), 4U) << "its own, the level, servers and nodes";
}

TEST(UpgradeProof, every_path_has_time_to_upgrade_every_machine_and_checks_it) {
    for (const int nodes : {1, 100, 10'000}) {
        const std::string mine =
            "format: sim/1\nname: mine\ncluster: {nodes: [{count: " + std::to_string(nodes) +
            "}]}\n";
        const auto cases = proof_cases({"0.2.0", "HEAD", mine, "mine.yaml"});
        ASSERT_TRUE(cases) << cases.error().message;
        for (const ProofCase& one : *cases) {
            Duration agents_back{};
            std::string release = "0.2.0";
            for (const Step& step : one.scenario.timeline) {
                EXPECT_GE(*step.at, agents_back) << one.name << ": " << step.id;
                if (!step.targets.at(0).means_nodes()) continue;
                agents_back = *step.at + *step.gap * (nodes - 1) + *step.restart;
                release = *step[release_key];
            }
            EXPECT_EQ(release, "") << one.name;
            EXPECT_LE(agents_back, one.scenario.phases.chaos) << one.name;
            EXPECT_EQ(one.scenario.checks.eventually.back().text,
                      "nodes.of_release(HEAD) == " + std::to_string(nodes));
        }
    }
}

TEST(UpgradeProof, a_cluster_without_nodes_has_no_agents_to_upgrade) {
    const std::string mine = R"(format: sim/1
name: mine
cluster: {servers: 3}
load: {client: {kind: cas-register, count: 1, keys: 1}}
)";
    const auto cases = proof_cases({"0.2.0", "HEAD", mine, "mine.yaml"});
    ASSERT_TRUE(cases) << cases.error().message;
    for (const ProofCase& one : *cases) EXPECT_FALSE(one.name.starts_with("agents")) << one.name;
}

TEST(UpgradeProof, a_renumbered_field_fails_the_first_row_in_both_directions) {
    const auto folder = std::filesystem::path{testing::TempDir()} / "drover-renumbered-release";
    std::filesystem::create_directories(folder);
    Releases::all().add("0.2.9", folder / "libdrover_engine.so");
    Schema earlier = current_schema();
    for (auto& file : *earlier.mutable_file()) {
        for (auto& message : *file.mutable_message_type()) {
            if (message.name() == "JobDeregistration") message.mutable_field(1)->set_number(99);
        }
    }
    std::ofstream{folder / "schema.protoset"} << earlier.SerializeAsString();
    for (const Proof& proof : {Proof{"0.2.9", "HEAD", {}, {}}, Proof{"HEAD", "0.2.9", {}, {}}}) {
        const std::string table = proof_as_markdown(proof, {compare_schemas(proof).value()});
        EXPECT_TRUE(
            table.contains("| safety | after upgrade-1: schema: drover.schema.JobDeregistration."
                           "job_id had number 99 and has 2 |"))
            << table;
    }
    std::filesystem::remove_all(folder);
}

TEST(UpgradeProof, a_failure_names_the_step_after_which_it_came) {
    const Proof proof{"0.2.0", "HEAD", {}, {}};
    const auto cases = proof_cases(proof);
    ASSERT_TRUE(cases);
    SweepReport report;
    report.runs = 2;
    report.failure.emplace();
    report.failure->verdict = Class::safety;
    report.failure->seed = 2;
    report.failure->check = "digest";
    report.failure->message = "one | the other\nand more";
    report.failure->failed_at = std::chrono::seconds{15};  // the second upgrade step is at 14s
    const ProofRow row = row_of(cases->front(), report);
    EXPECT_EQ(row.step, "upgrade-2");
    const std::string table = proof_as_markdown(proof, {row});
    EXPECT_TRUE(table.contains("| safety | seed 2, after upgrade-2: digest: one \\| the other |\n"))
        << table;
    EXPECT_TRUE(table.contains("1 of 1 ways fail"));
    EXPECT_TRUE(proof_as_json(proof, {row}).contains("\"after_step\": \"upgrade-2\""));
}

}  // namespace
}  // namespace drover::sim
