// Produces the log messages about the cluster: leader changes, loss and return of the quorum, and
// servers joining and leaving. Messages include names, addresses and remedies. Each poll compares
// the current status with the previous one, and logs each change once.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/time.hpp"
#include "engine/raft/types.hpp"
#include "engine/server/report.hpp"

namespace drover::server {

enum class MemberStatus : std::uint8_t {
    comes,  // registered, but not yet in the Raft configuration
    learner,
    voter,
    left,
    dead,  // removed by autopilot as dead
};

struct GroupServer {
    std::string title;  // "s2 (10.0.0.2:4647)"
    MemberStatus standing{};
    Instant heard{};  // time of the last message from the server
};

// One server's current view of its Raft group.
struct GroupStatus {
    raft::RaftId self;
    bool outside{};  // this server was removed or has left
    std::optional<raft::RaftId> leader;
    raft::Term term;
    bool settled{};  // all committed entries are applied, so `servers` is up to date
    std::map<raft::RaftId, GroupServer> servers;
};

class ClusterLogger {
public:
    ClusterLogger(Instant now, Duration election_timeout)
        : election_timeout_{election_timeout}, leaderless_since_{now} {}

    [[nodiscard]] std::vector<Report> poll(Instant now, const GroupStatus& status);
    void servers_changed() { servers_changed_ = true; }
    // Whether a poll may produce messages. Membership changes are held back until `all_known` is
    // true.
    [[nodiscard]] bool is_due(Instant now, std::optional<raft::RaftId> leader, raft::Term term,
                              bool all_known);
    // Returns when to poll even without a change. That is needed only while there is no leader.
    [[nodiscard]] std::optional<Instant> next_poll() const;

private:
    // Whether this leader and term have already been logged.
    [[nodiscard]] bool knows(std::optional<raft::RaftId> leader, raft::Term term) const {
        return leader == leader_ && (!leader || term == term_);
    }
    void log_leader(Instant now, const GroupStatus& status);
    void log_leader_loss(Instant now, const GroupStatus& status);
    void log_missing_voters(Instant now, const GroupStatus& status, bool led);
    void log_members(const GroupStatus& status);
    void log_member_change(const GroupStatus& status, raft::RaftId id,
                           std::optional<MemberStatus> before, std::optional<MemberStatus> after,
                           const std::string& title);
    void say(Severity severity, std::string text) { lines_.push_back({severity, std::move(text)}); }
    [[nodiscard]] Duration quorum_warning_delay() const;

    Duration election_timeout_;
    bool servers_changed_ = true;  // since the last poll that saw all servers
    bool outside_ = false;
    bool back_ = false;  // the server has rejoined, and that is not logged yet
    std::optional<raft::RaftId> leader_;
    raft::Term term_;
    std::string lost_;  // title of the previous leader, until its loss is logged
    Instant lost_heard_{};
    Instant leaderless_since_;
    bool missing_logged_ = false;
    std::optional<std::map<raft::RaftId, GroupServer>> logged_;
    std::vector<Report> lines_;  // messages of the current poll
};

}  // namespace drover::server
