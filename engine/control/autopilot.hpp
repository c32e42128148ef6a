// Autopilot decides which servers to promote to voters and which to remove as dead. The leader
// polls it with Raft's view of each server and applies the returned changes. A new leader rebuilds
// the autopilot's state within the server stabilization time.
//
// Autopilot must not remove a server while the quorum is in doubt, or because the leader itself was
// suspended.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "engine/base/time.hpp"

namespace drover::control {

// Mirrors the `autopilot` block of the agent's configuration, except for `dead_after`.
struct AutopilotConfig {
    bool cleanup_dead_servers = true;
    // A server is healthy if its last contact is at most this old (plus one heartbeat interval) and
    // its log trails the leader's by at most `max_trailing_logs` entries.
    Duration last_contact_threshold = std::chrono::milliseconds{200};
    std::uint64_t max_trailing_logs = 250;
    // Dead servers are not removed if fewer than this many servers would remain.
    std::uint32_t min_quorum = 0;
    // How long a rejoining server must be healthy before it becomes a voter.
    Duration server_stabilization_time = std::chrono::seconds{10};
    // A server is considered dead after this long without contact.
    Duration dead_after = std::chrono::seconds{60};
};

// The leader's view of one member of the Raft configuration, which may be the leader itself.
struct SeenServer {
    std::uint64_t raft_id{};
    bool voter{};
    bool known{};           // it has registered, so it has a row in the servers table
    bool came_back{};       // it has left or been removed as dead before
    Instant heard;          // time of the last message from the server
    bool in_step{};         // its log is known to be a prefix of the leader's log
    std::uint64_t lacks{};  // number of log entries that it is missing
};

// At most one of the two lists is non-empty. Changes are applied in order, and each is re-evaluated
// after the previous one has taken effect.
struct MemberChanges {
    std::vector<std::uint64_t> promote;
    std::vector<std::uint64_t> remove;
    friend bool operator==(const MemberChanges&, const MemberChanges&) = default;
};

class Autopilot {
public:
    // `heartbeat` is the expected time between two messages from a healthy server.
    Autopilot(const AutopilotConfig& config, Duration heartbeat, Instant now)
        : config_{config}, heartbeat_{heartbeat}, last_poll_{now}, next_poll_{now} {}

    [[nodiscard]] MemberChanges poll(Instant now, const std::vector<SeenServer>& servers);
    [[nodiscard]] Instant next_poll() const { return next_poll_; }
    void configure(const AutopilotConfig& config) { config_ = config; }

    [[nodiscard]] bool is_healthy(const SeenServer& server, Duration silence) const;
    // Returns nullopt if the server was unhealthy at the last poll.
    [[nodiscard]] std::optional<Instant> healthy_since(std::uint64_t raft_id) const;

private:
    struct Seen {
        Instant heard;
        Duration silence{};
        std::optional<Instant> healthy_since;
    };
    void observe(Instant now, const std::vector<SeenServer>& servers);
    [[nodiscard]] bool may_vote(Instant now, const SeenServer& server) const;
    [[nodiscard]] bool has_reachable_quorum(const std::vector<SeenServer>& servers) const;
    [[nodiscard]] std::vector<std::uint64_t> dead(const std::vector<SeenServer>& servers) const;

    AutopilotConfig config_;
    Duration heartbeat_;
    Instant last_poll_;
    Instant next_poll_;
    std::map<std::uint64_t, Seen> seen_;
};

}  // namespace drover::control
