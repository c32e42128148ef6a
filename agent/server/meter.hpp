// The counters and timers of a server's host: requests, the Raft log, plans and snapshots. All
// series are created at startup, so recording a sample needs no lookup by name.
#pragma once

#include <atomic>
#include <deque>
#include <map>
#include <set>

#include "agent/metrics/series.hpp"
#include "agent/server/step_meter.hpp"
#include "engine/raft/raft.hpp"

namespace drover::schema {
class Evaluation;
class Request;
}  // namespace drover::schema

namespace drover::agent::metrics {

struct RaftFigures {
    std::atomic<raft::Role> role{raft::Role::follower};
    std::atomic<std::uint64_t> term{}, commit{}, applied{}, last{}, last_term{}, voters{};
    std::atomic<Instant> last_contact{Instant{}};
};

class ServerMeter {
public:
    explicit ServerMeter(Intervals intervals);

    // Counts the request. Returns the timer for its response, or null if its type is not timed.
    [[nodiscard]] Series* received(const schema::Request& request, Instant now);

    // One write to the Raft log, from appended() to written().
    struct Write {
        bool of_leader{};
        Instant step_began, began;
    };
    // Only the engine's thread calls appended() and stepped().
    [[nodiscard]] Write appended(const raft::WriteLog& write, Instant now);
    void stepped(const server::Server& engine);
    void written(const Write& write, Instant now);
    void saved_snapshot(Instant began, Instant now);

    using EvaluationPtr = std::shared_ptr<const schema::Evaluation>;
    // Records that the leader has assigned an evaluation to this server's worker. Planning starts
    // once this server has applied the required log index.
    void plan_requested(std::uint32_t worker, EvaluationPtr evaluation);
    // Records the arrival of a plan from another server's worker.
    void plan_arrived(Instant now) { steps_.plan_arrived(now); }
    void began_plan(std::uint32_t worker, const EvaluationPtr& evaluation, Instant now);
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
    std::map<std::string, Series> series_;     // filled by the constructor
    std::vector<OfRequest> writes_, queries_;  // indexed by protobuf field number
    std::map<std::string, Series*> plans_;     // by job type
    RaftFigures raft_;
    StepMeter steps_{intervals_};
    Instant step_began_;
    std::atomic<std::uint64_t> last_dispatched_{}, last_committed_{};  // batch sizes, in entries
    std::deque<std::pair<raft::Index, Instant>> uncommitted_;
    mutable std::mutex planning_mutex_;
    std::set<std::uint32_t> planning_;
    std::map<std::uint32_t, std::pair<EvaluationPtr, Instant>> requested_;  // by worker
    Series& requests_ = counter("nomad.rpc.request");
    Series& all_queries_ = counter("nomad.rpc.query");
    Series& entries_ = counter("raft.apply");
    Series& commit_time_ = timer("raft.commitTime");
    Series& leaders_writes_ = timer("raft.leader.dispatchLog");
    Series& followers_writes_ = timer("raft.rpc.appendEntries.storeLogs");
    Series& followers_appends_ = timer("raft.rpc.appendEntries");
    Series& waits_for_index_ = timer("nomad.worker.wait_for_index");

public:
    Series& malformed_requests = counter("nomad.rpc.request_error");
    Series& accepted_connections = counter("nomad.rpc.accept_conn");
    Series& last_contact = timer("raft.leader.lastContact");
    Series& compactions = timer("raft.compactLogs");
};

}  // namespace drover::agent::metrics
