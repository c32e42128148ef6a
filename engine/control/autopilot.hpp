// Which servers get a vote, and which are taken for dead. The leader looks at all of them again and
// again, with what consensus knows of each; what follows is returned, and nothing is remembered
// that a new leader would miss for longer than a server's time to be stable.
//
// What it must not do: remove anybody while a majority is in doubt, or because this very server
// was asleep.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "engine/base/time.hpp"

namespace drover::control {

// As in the `autopilot` block of an agent's configuration, but for the last.
struct AutopilotConfig {
    bool cleanup_dead_servers = true;
    // A server is healthy that was heard so lately (beyond the time between two heartbeats) and
    // lacks no more entries than this.
    Duration last_contact_threshold = std::chrono::milliseconds{200};
    std::uint64_t max_trailing_logs = 250;
    // Servers that always stay, dead or alive.
    std::uint32_t min_quorum = 0;
    // How long who comes back must be healthy until it votes.
    Duration server_stabilization_time = std::chrono::seconds{10};
    // So long nothing was heard of a server that is taken for dead.
    Duration dead_after = std::chrono::seconds{60};
};

// A member of consensus' configuration, as the leader sees it; the leader is one of them.
struct SeenServer {
    std::uint64_t raft_id{};
    bool voter{};
    bool known{};           // it made itself known: it has a row in the table of servers
    bool came_back{};       // it had left, or was taken for dead, at some time
    Instant heard;          // when anything last came from it
    bool in_step{};         // its log is known to be like ours as far as it goes
    std::uint64_t lacks{};  // entries that it does not hold
};

// Never both. In the order in which it is to be done; each is looked at again once the one before
// is in force.
struct MemberChanges {
    std::vector<std::uint64_t> promote;
    std::vector<std::uint64_t> remove;
    friend bool operator==(const MemberChanges&, const MemberChanges&) = default;
};

class Autopilot {
public:
    // `heartbeat` is the time between two words of a healthy server.
    Autopilot(const AutopilotConfig& config, Duration heartbeat, Instant now)
        : config_{config}, heartbeat_{heartbeat}, looked_{now}, next_look_{now} {}

    [[nodiscard]] MemberChanges look(Instant now, const std::vector<SeenServer>& servers);
    [[nodiscard]] Instant next_look() const { return next_look_; }
    void configure(const AutopilotConfig& config) { config_ = config; }

    [[nodiscard]] bool is_healthy(const SeenServer& server, Duration silence) const;
    // None: it was not healthy at the last look.
    [[nodiscard]] std::optional<Instant> healthy_since(std::uint64_t raft_id) const;

private:
    struct Seen {
        Instant heard;
        Duration silence{};
        std::optional<Instant> healthy_since;
    };
    void observe(Instant now, const std::vector<SeenServer>& servers);
    [[nodiscard]] bool may_vote(Instant now, const SeenServer& server) const;
    [[nodiscard]] bool majority_in_reach(const std::vector<SeenServer>& servers) const;
    [[nodiscard]] std::vector<std::uint64_t> dead(const std::vector<SeenServer>& servers) const;

    AutopilotConfig config_;
    Duration heartbeat_;
    Instant looked_;
    Instant next_look_;
    std::map<std::uint64_t, Seen> seen_;
};

}  // namespace drover::control
