// Snapshots that real Nomad has written become a sound, held state.
#include <archive.h>
#include <archive_entry.h>
#include <gtest/gtest.h>

#include <sstream>

#include "engine/jobspec/jobspec.hpp"
#include "engine/migration/findings.hpp"
#include "engine/schema/entry.pb.h"
#include "engine/server/writes/draft.hpp"
#include "engine/state/apply/apply.hpp"
#include "engine/state/rules/invariants.hpp"
#include "engine/state/rules/scheduler_configuration.hpp"
#include "io/nomad_snapshot/nomad_snapshot.hpp"
#include "tests/engine/source_file.hpp"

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
    for (const Finding& one : findings_of(cluster, {{}, "1.10.0"}))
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

std::string records_in(const std::string& file) {
    const std::unique_ptr<archive, decltype(&archive_read_free)> tar{::archive_read_new(),
                                                                     ::archive_read_free};
    ::archive_read_support_filter_gzip(tar.get());
    ::archive_read_support_format_tar(tar.get());
    ::archive_read_open_memory(tar.get(), file.data(), file.size());
    for (archive_entry* entry{}; ::archive_read_next_header(tar.get(), &entry) == ARCHIVE_OK;) {
        std::string bytes(static_cast<std::size_t>(::archive_entry_size(entry)), '\0');
        ::archive_read_data(tar.get(), bytes.data(), bytes.size());
        if (std::string_view{::archive_entry_pathname(entry)} == "state.bin") return bytes;
    }
    return {};
}

TEST_P(NomadSnapshot, is_sound_or_refused_without_any_one_record) {
    const Json summary_type{7}, version_type{9};
    const std::string all = records_in(file);
    std::size_t at = 0;
    MessagePackReader reader{[&] { return std::string_view{all}.substr(at++, 1); }};
    ASSERT_TRUE(reader.next());
    int rebuilt = 0;
    while (at < all.size()) {
        const std::size_t begin = at;
        const Json type = reader.next().value();
        ASSERT_TRUE(reader.next());
        const std::string rest = all.substr(0, begin) + all.substr(at);
        const auto cluster = import_snapshot(
            Json::Object{{"Version", 1}, {"Index", 9999}, {"Term", 1}}, source_of(rest));
        const bool is_derived = type == summary_type || type == version_type;
        EXPECT_TRUE(cluster || !is_derived) << begin;
        if (!cluster) continue;
        rebuilt += is_derived ? 1 : 0;
        EXPECT_EQ(state::broken_invariant(cluster->view.tables()), std::nullopt) << begin;
    }
    EXPECT_GT(rebuilt, 5);
}

std::string dropped_fields_of(const std::string& records) {
    const auto cluster = import_snapshot(Json::Object{{"Version", 1}, {"Index", 9999}, {"Term", 1}},
                                         source_of(records));
    std::string names;
    for (const auto& [what, count] : cluster.value().skipped) {
        if (what.starts_with("the field")) names += what + "\n";
    }
    return names;
}

TEST_P(NomadSnapshot, has_no_field_that_is_neither_imported_nor_named) {
    const std::string all = records_in(file);
    EXPECT_EQ(dropped_fields_of(all), "");
    // These records are derived from others, are skipped by name, or hold keys.
    const std::set<std::int64_t> not_copied{2, 5, 14, 16, 17, 23, 24, 30};
    std::set<std::int64_t> tried;
    std::size_t at = 0;
    MessagePackReader reader{[&] { return std::string_view{all}.substr(at++, 1); }};
    ASSERT_TRUE(reader.next());
    while (at < all.size()) {
        const std::int64_t type = *reader.next().value().integer();
        const std::size_t begin = at;
        const Json record = reader.next().value();
        if (not_copied.contains(type) || !tried.insert(type).second) continue;
        const auto fields = static_cast<char>(members_of(record).size() + 1);
        const std::string header{'\xde', '\0', fields};  // of a map with a 16-bit size
        const std::string planted = all.substr(0, begin) + header + "\xa7Planted\x01" +
                                    all.substr(begin + (all[begin] == header[0] ? 3 : 1));
        EXPECT_TRUE(dropped_fields_of(planted).ends_with(".Planted\n")) << "type " << type;
    }
    EXPECT_GT(tried.size(), 15U);
}

TEST_P(NomadSnapshot, takes_each_unchanged_job_file_for_no_change) {
    const state::StateView view = io::read_nomad_snapshot(file, nullptr, notes).value().view;
    server::JobBounds bounds;
    bounds.identities.vault["default"] = {{"vault.io"}, std::chrono::hours{1}};
    int compared = 0;
    for (const auto& source : view.tables().of<state::JobSubmissions>().all()) {
        const state::JobPtr stored = view.job({source->namespace_(), source->job_id()});
        if (stored->version() != source->version() || stored->version() != 0) continue;
        schema::Job job = jobspec::parse_hcl({"job.nomad", source->source()}).value().job;
        const auto is_unchanged = [&] {
            return state::same_specification(
                *stored, server::admit_job(view, {}, job, INT32_MAX, bounds).value().job);
        };
        EXPECT_TRUE(is_unchanged()) << stored->id();
        job.mutable_task_groups(0)->mutable_tasks(0)->set_kill_signal("SIGUSR2");
        EXPECT_FALSE(is_unchanged()) << stored->id();
        ++compared;
    }
    EXPECT_GT(compared, 8);
}

INSTANTIATE_TEST_SUITE_P(Of, NomadSnapshot, testing::Values("1.7.7", "1.11.3"));

TEST(SnapshotImport, names_an_unknown_record) {
    const auto cluster = import_snapshot(Json::Object{{"Version", 1}, {"Index", 9}, {"Term", 1}},
                                         source_of("\x80\x3f\x80"));
    EXPECT_EQ(cluster.error().message, "record 1: its type 63 is unknown; use a newer Drover");
}

}  // namespace
}  // namespace drover::migration
