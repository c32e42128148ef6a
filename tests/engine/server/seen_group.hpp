// A test fixture for server 1's view of a Raft group: voters, registered servers and last contacts.
#pragma once

#include <gtest/gtest.h>

#include <map>
#include <set>
#include <string>

#include "engine/control/mint.hpp"
#include "engine/schema/server.pb.h"
#include "engine/server/members/group.hpp"
#include "engine/state/state.hpp"
#include "tests/engine/numbered_id.hpp"
#include "tests/engine/state/entries.hpp"

namespace drover::server {

inline schema::ServerInfo server_info(std::uint64_t raft_id) {
    const std::string number = std::to_string(raft_id);
    schema::ServerInfo server;
    server.set_raft_id(raft_id);
    server.set_id(numbered_id(raft_id).raw());
    server.set_name("s" + number + ".global");
    server.set_region("global");
    server.set_address("10.0.0." + number + ":4647");
    server.set_raft_protocol(3);
    server.set_level_min(1);
    server.set_level_max(3);
    return server;
}

struct SeenGroup {
    explicit SeenGroup(std::set<raft::RaftId> voters, std::set<raft::RaftId> learners = {})
        : raft{config(), durable(std::move(voters), std::move(learners)), Instant{}, Prng{1}} {}

    void apply(const schema::Entry& entry) {
        ASSERT_EQ(state.apply(view.applied_index() + 1, entry).outcome, state::Applied::done);
        view = state.view();
        KnownServers::ById servers;
        for (const state::ServerPtr& server : view.servers()) servers[server->raft_id()] = server;
        known.learn(std::move(servers));
    }
    void add_row(const schema::ServerInfo& server) {
        schema::Entry entry;
        *entry.mutable_register_server()->mutable_server() = server;
        apply(entry);
    }
    void add_row(std::uint64_t raft_id) { add_row(server_info(raft_id)); }
    void set_level(std::uint32_t level) { apply(entries::level_change(level)); }
    void mark(std::uint64_t raft_id, schema::Departure departure) {
        schema::Entry entry;
        entry.mutable_note_departure()->set_raft_id(raft_id);
        entry.mutable_note_departure()->set_departure(departure);
        apply(entry);
    }
    void lead() {
        raft.campaign(Instant{});
        settle();
        ASSERT_TRUE(raft.leads());
    }
    // Completes all writes and applies all committed entries at once.
    void settle() {
        while (raft.has_ready()) {
            const raft::Ready ready = raft.drain(Instant{});
            if (ready.write) raft.write_completed(Instant{}, ready.write->write);
            if (!ready.committed.empty()) {
                raft.applied(Instant{}, ready.committed.back().index);
            }
        }
    }
    [[nodiscard]] Group group() const { return {raft, view, known, outside}; }

    raft::Raft raft;
    state::State state;
    state::StateView view = state.view();
    KnownServers known;
    bool outside = false;

private:
    static raft::Config config() {
        raft::Config config;
        config.id = raft::RaftId{1};
        return config;
    }
    static raft::DurableState durable(std::set<raft::RaftId> voters,
                                      std::set<raft::RaftId> learners) {
        raft::DurableState state;
        state.hard = {raft::Term{1}, std::nullopt, raft::Index{1}};
        state.base = {raft::Term{1}, raft::Index{1}};
        raft::ConfState conf;
        conf.voters = std::move(voters);
        conf.learners = std::move(learners);
        state.snapshot = raft::SnapshotMeta{raft::Index{1}, raft::Term{1}, std::move(conf)};
        return state;
    }
};

}  // namespace drover::server
