// Tests the quarantine of allocations, and the handling of a full disk.
#include <gtest/gtest.h>

#include <algorithm>

#include "engine/client/records/quarantine.hpp"
#include "engine/schema/objects/disk_problem.hpp"
#include "tests/engine/client/scripted_host.hpp"

namespace drover::client {
namespace {

bool has_logged(const ScriptedHost& host, const std::string& words) {
    return std::ranges::any_of(host.log, [&](const Effect& effect) {
        const auto* const report = std::get_if<Report>(&effect);
        return report != nullptr && report->text.contains(words);
    });
}

void run_two_jobs(ScriptedHost& host) {
    JobSpec other;
    other.id = "other";
    host.place_and_run(1, {});
    host.place_and_run(2, other);
}

// Expects that allocation 1 has failed with `reason` and keeps its files until it is collected,
// while allocation 2 keeps running.
void expect_quarantined(ScriptedHost& host, const std::string& reason) {
    const int starts = host.count<StartTask>();
    for (int life = 0; life < 2; ++life) {
        host.restart_agent();
        host.advance(minutes{1});
        EXPECT_FALSE(host.runs(1, "web"));
        EXPECT_TRUE(host.runs(2, "web"));
        EXPECT_EQ(host.reported(1), "failed");
        EXPECT_TRUE(host.task_state(1, "web").DebugString().contains(reason));
        EXPECT_EQ(host.client->conditions().quarantined_allocations, 1U);
        EXPECT_TRUE(records::read({host.durable.begin(), host.durable.end()}, id_of(200).raw()));
    }
    EXPECT_TRUE(has_logged(host, id_of(1).text()));
    EXPECT_EQ(host.count<StartTask>(), starts);
    EXPECT_EQ(host.count<DestroyGround>(), 0);
    host.forget_allocation(1);
    host.forget_allocation(2);
    host.publish();
    host.advance(minutes{1});
    EXPECT_TRUE(host.directories.empty());
    EXPECT_EQ(host.durable.size(), 1U);
}

TEST(Quarantine, the_second_crash_on_an_allocation_fails_it) {
    for (const std::uint32_t level : {2U, 3U}) {
        ScriptedHost host;
        host.feature_level = level;
        run_two_jobs(host);
        host.config.crashes = {id_of(1), id_of(2)};
        host.restart_agent();
        host.advance(minutes{1});
        EXPECT_TRUE(host.runs(1, "web"));
        host.config.crashes.push_back(id_of(1));
        expect_quarantined(host, "crashed twice");
    }
}

TEST(Quarantine, crashes_before_the_allocation_was_stored_count_too) {
    ScriptedHost host;
    host.config.crashes = {id_of(1), id_of(1)};
    host.restart_agent();
    run_two_jobs(host);
    EXPECT_EQ(host.count<StartTask>(), 1);
    expect_quarantined(host, "crashed twice");
}

TEST(Quarantine, a_damaged_record_fails_only_its_allocation) {
    for (int kind = 0; kind < 5; ++kind) {
        SCOPED_TRACE(kind);
        ScriptedHost host;
        run_two_jobs(host);
        const std::string key = records::allocation_key(id_of(1));
        const std::string job = records::job_key(host.durable.at(records::job_name_key(id_of(1))));
        if (kind == 0) host.durable.at(key) = "\xff\xff";
        if (kind == 1) host.durable.at(records::task_key(id_of(1), "web")) += "\xff";
        if (kind == 2) host.durable.at(job) = "\xff\xff";
        if (kind == 3) host.durable.erase(key);
        if (kind == 4) host.durable[key + "/unheard-of"] = "";
        expect_quarantined(host, "cannot decode");
    }
}

TEST(Quarantine, a_task_without_its_handle_and_its_job_is_still_found_by_its_driver) {
    ScriptedHost host;
    run_two_jobs(host);
    std::string& stored = host.durable.at(records::task_key(id_of(1), "web"));
    schema::ClientTaskRecord record;
    ASSERT_TRUE(record.ParseFromString(stored));
    record.clear_handle();
    stored = record.SerializeAsString() + "\xff";
    host.durable.at(records::allocation_key(id_of(1))) = "\xff\xff";
    const auto read = quarantine::read({host.durable.begin(), host.durable.end()}, host.config);
    ASSERT_TRUE(read);
    const auto group = read->allocations.at(id_of(1)).job->group("");
    ASSERT_TRUE(group);
    EXPECT_EQ(group->tasks(0).driver(), record.driver());
}

std::set<Uuid> worked_on;
int open_scopes = 0;

TEST(Quarantine, the_host_learns_which_allocation_the_engine_works_on) {
    ScriptedHost host;
    run_two_jobs(host);
    host.config.on_allocation = [](const Uuid* allocation) {
        open_scopes += allocation != nullptr ? 1 : -1;
        EXPECT_LE(open_scopes, 1);
        if (allocation != nullptr) worked_on.insert(*allocation);
    };
    host.restart_agent();
    EXPECT_EQ(std::exchange(worked_on, {}), (std::set{id_of(1), id_of(2)}));
    host.advance(minutes{1});
    worked_on.clear();
    host.exit(2, "web", {.exit_code = 1});
    host.deliver({host.happened.back()});
    EXPECT_EQ(worked_on, std::set{id_of(2)});
    EXPECT_EQ(open_scopes, 0);
}

void measure(ScriptedHost& host, std::uint64_t free_mib, std::uint64_t free_inodes = 100'000) {
    host.happened.emplace_back(DiskSpaceMeasured{
        {{"/data", free_mib << 20, std::uint64_t{100} << 30, free_inodes, 1'000'000}}});
    host.advance(seconds{5});
}

std::string registered_problem(const ScriptedHost& host) {
    return std::string{schema::disk_problem(host.registered_node)};
}

TEST(FullDisk, is_reported_until_twice_the_minimum_is_free) {
    ScriptedHost host;
    host.place_and_run(1, {});
    measure(host, 64);
    EXPECT_EQ(host.registrations, 1);
    measure(host, 63);
    EXPECT_EQ(registered_problem(host), "the disk of /data is full");
    host.place_and_run(2, {});
    EXPECT_EQ(host.reported(2), "failed");
    measure(host, 127);
    EXPECT_EQ(host.registrations, 2);
    measure(host, 128);
    EXPECT_EQ(registered_problem(host), "");
    measure(host, 1000, 255);
    EXPECT_TRUE(host.client->conditions().disk_problem.contains("inodes"));
    EXPECT_TRUE(host.runs(1, "web"));
}

TEST(FullDisk, failed_writes_are_retried_when_there_is_space) {
    ScriptedHost host;
    run_two_jobs(host);
    host.disk = ScriptedHost::Disk::fails;
    host.want_stopped(1);
    host.publish();
    host.advance(seconds{5});
    measure(host, 1000);  // the retry fails as well
    EXPECT_TRUE(registered_problem(host).contains("cannot store"));
    host.disk = ScriptedHost::Disk::answers;
    measure(host, 1000);
    EXPECT_EQ(registered_problem(host), "");
    EXPECT_FALSE(host.client->refuses_starts());
    host.place_and_run(3, {});
    EXPECT_TRUE(host.runs(3, "web"));
    host.reachable = false;
    host.restart_agent();
    host.advance(minutes{1});
    EXPECT_EQ(host.summary(1).client_status, "complete");
    EXPECT_TRUE(host.runs(2, "web"));
}

}  // namespace
}  // namespace drover::client
