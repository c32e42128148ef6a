// Snapshots that real Nomad has written become a sound, held state.
#include <gtest/gtest.h>

#include <sstream>

#include "engine/migration/findings.hpp"
#include "engine/schema/entry.pb.h"
#include "engine/state/rules/scheduler_configuration.hpp"
#include "io/nomad_snapshot/nomad_snapshot.hpp"
#include "tests/engine/migration/files.hpp"

namespace drover::migration {
namespace {

struct NomadSnapshot : testing::TestWithParam<std::string> {
    std::string file = source_file("tests/engine/migration/nomad-" + GetParam() + ".snap");
    std::ostringstream notes;
};

TEST_P(NomadSnapshot, keeps_jobs_and_their_results) {
    const ImportedCluster cluster = io::read_nomad_snapshot(file, nullptr, notes).value();
    const state::StateView& view = cluster.view;
    EXPECT_TRUE(state::is_held(view));
    EXPECT_EQ(view.job({"default", "done"})->status(), "dead");
    EXPECT_EQ(view.job({"default", "static"})->version(), 1U);
    EXPECT_EQ(view.job({"team", "daemon"})->status(), "running");
    std::string payloads;
    for (const state::JobPtr& job : view.jobs()) payloads += job->payload();
    EXPECT_EQ(payloads.size(), 400U);
    for (const Finding& one : findings_of(cluster, {}))
        EXPECT_NE(one.kind, Finding::Kind::blocks) << one.subject << ": " << one.text;
}

TEST_P(NomadSnapshot, is_refused_if_damaged) {
    for (std::size_t at = 100; at < file.size() - 100; at += 2999) {
        std::string changed = file;
        changed[at] ^= 4;
        EXPECT_FALSE(io::read_nomad_snapshot(changed, nullptr, notes)) << at;
        EXPECT_FALSE(io::read_nomad_snapshot(file.substr(0, at), nullptr, notes)) << at;
    }
}

INSTANTIATE_TEST_SUITE_P(Of, NomadSnapshot, testing::Values("1.7.7", "1.11.3"));

TEST(SnapshotImport, names_an_unknown_record) {
    const auto cluster = import_snapshot(Json::Object{{"Version", 1}, {"Index", 9}, {"Term", 1}},
                                         source_of("\x80\x3f\x80"));
    EXPECT_EQ(cluster.error().message, "record 1: its type 63 is unknown; use a newer Drover");
}

}  // namespace
}  // namespace drover::migration
