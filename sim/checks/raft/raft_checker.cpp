#include "sim/checks/raft/raft_checker.hpp"

#include <algorithm>
#include <optional>
#include <string>

#include "engine/raft/raft.hpp"
#include "engine/schema/canonical.hpp"
#include "sim/world/kernel/trace.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

std::string name(const ServerProcess& server) {
    return "server " + std::to_string(server.number() + 1);
}

std::string place(raft::Index index, raft::Term term) {
    return "index " + std::to_string(index.value()) + " term " + std::to_string(term.value());
}

// Thesis 4.1, with its correction of 2015: a leader changes the members only once it has committed
// an entry of its own term, and once the change before is committed.
std::string fault_of_change(const ServerProcess& server, const raft::WriteLog& write,
                            const raft::Entry& change) {
    const raft::Index committed = server.commit_index();
    if (server.term_at(committed) != change.term)
        return "before it has committed an entry of its own term";
    for (std::uint64_t i = committed.value() + 1; i < change.index.value(); ++i) {
        const auto written =
            std::find_if(write.entries.begin(), write.entries.end(),
                         [i](const raft::Entry& entry) { return entry.index == raft::Index{i}; });
        const auto before = written != write.entries.end() ? std::optional{*written}
                                                           : server.disk().entry(raft::Index{i});
        if (before && before->kind == raft::EntryKind::conf_change)
            return "before the change at index " + std::to_string(i) + " is committed";
    }
    return {};
}

}  // namespace

void RaftChecker::server_started(const ServerProcess& server) {
    memories_[server.number()] = {server.term(), server.commit_index(), false, {}};
}

void RaftChecker::server_stepped(World& world, const ServerProcess& server) {
    Memory& memory = memories_[server.number()];
    const raft::Index before = memory.commit;
    check_progress(world, server, memory);
    if (memory.commit > before) check_commit(world, server, before);
    // What older terms left is committed by an entry of the leader's own that follows it, never by
    // the number of its copies (thesis 3.6.2).
    const bool led = memory.led && memory.led_term == memory.term && server.is_elected();
    const auto last = server.term_at(memory.commit);
    if (led && memory.commit > before && last && *last != memory.term) {
        world.fail("state-machine-safety",
                   name(server) + " leads in term " + std::to_string(memory.term.value()) +
                       " and commits no further than " + place(memory.commit, *last));
    }
    check_leader(world, server, memory);
}

void RaftChecker::check_progress(World& world, const ServerProcess& server, Memory& memory) {
    world.judge("term-monotonic");
    world.judge("commit-monotonic");
    if (server.term() < memory.term) {
        world.fail("term-monotonic", name(server) + " went back from term " +
                                         std::to_string(memory.term.value()) + " to " +
                                         std::to_string(server.term().value()));
    }
    if (server.commit_index() < memory.commit) {
        world.fail("commit-monotonic", name(server) + " took back its commit index " +
                                           std::to_string(memory.commit.value()));
    }
    memory.term = server.term();
    memory.commit = server.commit_index();
}

void RaftChecker::check_commit(World& world, const ServerProcess& server, raft::Index before) {
    raft::Index& highest = committed_by_term_[server.term()];
    highest = std::max(highest, server.commit_index());
    for (std::uint64_t i = before.value() + 1; i <= server.commit_index().value(); ++i) {
        const auto term = server.term_at(raft::Index{i});
        if (committed_.size() < i) committed_.resize(i);
        if (!term) continue;  // it came with a snapshot
        world.judge("state-machine-safety");
        raft::Term& known = committed_[i - 1];
        if (known == raft::Term{}) {
            known = *term;
        } else if (known != *term) {
            world.fail("state-machine-safety", name(server) + " committed " +
                                                   place(raft::Index{i}, *term) +
                                                   ", but before it was committed with term " +
                                                   std::to_string(known.value()));
        }
    }
}

void RaftChecker::check_leader(World& world, const ServerProcess& server, Memory& memory) {
    const raft::Term term = server.term();
    const bool leads = server.is_elected();
    const bool fresh = leads && (!memory.led || memory.led_term != term);
    memory.led = leads;
    memory.led_term = term;
    if (!fresh) return;
    world.marks.add("raft.leader.elected");
    if (latest_leader_ &&
        world.servers[latest_leader_->first].incarnation() == latest_leader_->second)
        world.marks.add("raft.leader.deposed");
    latest_leader_ = {server.number(), server.incarnation()};
    world.trace.event(world.now(), "leader", server.number() + 1, term.value());
    world.judge("election-safety");
    const auto [known, first] = leaders_.try_emplace(term, server.number());
    if (!first && known->second != server.number()) {
        world.fail("election-safety", name(server) + " and server " +
                                          std::to_string(known->second + 1) + " both led in term " +
                                          std::to_string(term.value()));
    }
    if (committed_.empty() || committed_.back() == raft::Term{}) return;
    raft::Index last{committed_.size()};
    if (committed_.back() > term) {
        // Delayed votes elected it after its term was over. It owes what earlier terms committed.
        world.marks.add("raft.leader.elected_late");
        last = {};
        for (const auto& [earlier, index] : committed_by_term_) {
            if (earlier < term) last = std::max(last, index);
        }
    }
    if (last == raft::Index{} || committed_[last.value() - 1] == raft::Term{}) return;
    world.judge("leader-completeness");
    const raft::Term owed = committed_[last.value() - 1];
    const auto held = server.term_at(last);
    const bool inside_snapshot = !held && last < server.first_index();
    if (!inside_snapshot && held != owed) {
        world.fail("leader-completeness",
                   name(server) + " was elected in term " + std::to_string(term.value()) +
                       " without the committed entry at " + place(last, owed));
    }
}

void RaftChecker::log_written(World& world, const ServerProcess& server,
                              const raft::WriteLog& write) {
    const raft::Entry* previous = nullptr;
    for (const auto& entry : write.entries) {
        // A leader of another release kept the rules of its time.
        const bool own = server.is_elected() && entry.term == server.term();
        if (entry.kind != raft::EntryKind::conf_change || !own || !server.release().empty())
            continue;
        if (const auto fault = fault_of_change(server, write, entry); !fault.empty())
            world.fail("state-machine-safety", name(server) + " changes the members " + fault);
    }
    for (const auto& entry : write.entries) {
        Written written;
        written.content = entry.data.size() == 0 ? 0 : schema::hash128(entry.payload(), 0).low;
        if (previous != nullptr) {
            written.previous = previous->term;
            written.previous_known = true;
        } else if (const auto term = server.term_at(raft::Index{entry.index.value() - 1})) {
            written.previous = *term;
            written.previous_known = true;
        }
        previous = &entry;
        const auto [known, first] =
            written_.try_emplace(std::pair{entry.index, entry.term}, written);
        if (first) continue;
        world.judge("log-matching");
        const bool same_previous = !known->second.previous_known || !written.previous_known ||
                                   known->second.previous == written.previous;
        if (known->second.content != written.content || !same_previous) {
            world.fail("log-matching", name(server) + " holds another entry at " +
                                           place(entry.index, entry.term) +
                                           " than a server before it");
        }
    }
}

}  // namespace drover::sim
