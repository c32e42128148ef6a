// What a server's host counts and times: requests, the Raft log, plans and snapshots. Every series
// exists from the start, so recording looks nothing up by name.
#pragma once

#include <atomic>
#include <deque>
#include <map>
#include <set>

#include "agent/metrics/series.hpp"
#include "engine/raft/raft.hpp"

namespace drover::schema {
class Request;
}

namespace drover::agent::metrics {

struct RaftFigures {
    std::atomic<raft::Role> role{raft::Role::follower};
    std::atomic<std::uint64_t> term{}, commit{}, applied{}, last{}, last_term{}, voters{};
    std::atomic<Instant> last_contact{Instant{}};
};

class ServerMeter {
public:
    explicit ServerMeter(Intervals intervals);

    // Counts it, and returns the timer for its answer; null where it has none.
    [[nodiscard]] Series* received(const schema::Request& request, Instant now);
    // These two are called by the thread that steps the engine.
    void appended(const raft::WriteLog& write, Instant now);
    void stepped(const raft::Raft& raft);

    void began_plan(std::uint32_t worker);
    void ended_plan(std::uint32_t worker, const std::string& type, Instant began);
    [[nodiscard]] bool is_planning(std::uint32_t worker) const;

    [[nodiscard]] const RaftFigures& raft() const { return raft_; }
    [[nodiscard]] bool leads() const { return raft_.role == raft::Role::leader; }
    void report(Instant now, Duration age, Report& to) const;

private:
    struct OfRequest {
        Series* rate{};
        Series* timer{};
    };
    Series& counter(const std::string& name);
    Series& timer(const std::string& name);

    const Intervals intervals_;
    std::map<std::string, Series> series_;     // complete once the constructor has run
    std::vector<OfRequest> writes_, queries_;  // by field number
    std::map<std::string, Series*> plans_;     // by the type of job
    RaftFigures raft_;
    std::deque<std::pair<raft::Index, Instant>> uncommitted_;
    mutable std::mutex planning_mutex_;
    std::set<std::uint32_t> planning_;
    Series& requests_ = counter("nomad.rpc.request");
    Series& all_queries_ = counter("nomad.rpc.query");
    Series& entries_ = counter("raft.apply");
    Series& commit_time_ = timer("raft.commitTime");

public:
    Series& malformed_requests = counter("nomad.rpc.request_error");
    Series& accepted_connections = counter("nomad.rpc.accept_conn");
    Series& leaders_writes = timer("raft.leader.dispatchLog");
    Series& followers_writes = timer("raft.rpc.appendEntries.storeLogs");
    Series& last_contact = timer("raft.leader.lastContact");
    Series& snapshots = timer("nomad.fsm.persist");
};

}  // namespace drover::agent::metrics
