#include "engine/control/autopilot.hpp"

#include <algorithm>
#include <array>

namespace drover::control {
namespace {

constexpr Duration usual_interval = std::chrono::seconds{1};
// The poll interval while a new server catches up, so that it is promoted without needless delay.
constexpr Duration catch_up_interval = std::chrono::milliseconds{100};
// A server that has been silent for longer than this does not count towards a reachable quorum.
constexpr Duration reach = std::chrono::seconds{3};
// A second server must be healthy for this long before it is promoted. Two voters are both needed
// for a quorum, so if the second stopped right after joining, the first could not remove it.
constexpr Duration second_voter_delay = std::chrono::seconds{2};

}  // namespace

// Silence is counted only while this server runs. After a suspend the clock has jumped forward, and
// all other servers would otherwise appear to have been silent.
void Autopilot::observe(Instant now, const std::vector<SeenServer>& servers) {
    const Duration awake = std::min<Duration>(now - last_poll_, 2 * usual_interval);
    last_poll_ = now;
    std::map<std::uint64_t, Seen> seen;
    for (const SeenServer& server : servers) {
        const auto before = seen_.find(server.raft_id);
        Seen one = before == seen_.end() ? Seen{} : before->second;
        if (before == seen_.end() || server.heard > one.heard) {
            one.silence = std::clamp<Duration>(now - server.heard, Duration{0}, awake);
            one.heard = server.heard;
        } else {
            one.silence += awake;
        }
        if (!is_healthy(server, one.silence)) {
            one.healthy_since.reset();
        } else if (!one.healthy_since) {
            one.healthy_since = now;
        }
        seen.emplace(server.raft_id, one);
    }
    seen_ = std::move(seen);
}

bool Autopilot::is_healthy(const SeenServer& server, Duration silence) const {
    return silence - heartbeat_ <= config_.last_contact_threshold && server.in_step &&
           server.lacks <= config_.max_trailing_logs;
}

std::optional<Instant> Autopilot::healthy_since(std::uint64_t raft_id) const {
    const auto found = seen_.find(raft_id);
    return found == seen_.end() ? std::nullopt : found->second.healthy_since;
}

bool Autopilot::may_vote(Instant now, const SeenServer& server) const {
    const auto& since = seen_.at(server.raft_id).healthy_since;
    if (server.voter || !since) return false;
    if (now - *since >= config_.server_stabilization_time) return true;
    return !server.came_back && (seen_.size() > 2 || now - *since >= second_voter_delay);
}

bool Autopilot::has_reachable_quorum(const std::vector<SeenServer>& servers) const {
    std::size_t voters = 0, heard = 0;
    for (const SeenServer& server : servers) {
        if (!server.voter) continue;
        ++voters;
        if (seen_.at(server.raft_id).silence <= reach + heartbeat_) ++heard;
    }
    return heard > voters / 2;
}

// Returns the dead servers to remove, in order: unregistered servers before registered ones, and
// within each group non-voters before voters.
std::vector<std::uint64_t> Autopilot::dead(const std::vector<SeenServer>& servers) const {
    std::array<std::vector<const SeenServer*>, 4> lists;
    for (const SeenServer& server : servers) {
        if (seen_.at(server.raft_id).silence < config_.dead_after) continue;
        lists[(server.known ? 2 : 0) + (server.voter ? 1 : 0)].push_back(&server);
    }
    std::vector<std::uint64_t> removed;
    for (auto& list : lists) {
        std::ranges::sort(list, {}, &SeenServer::raft_id);
        std::size_t left = servers.size() - removed.size();
        std::size_t most = (left - 1) / 2;
        for (const SeenServer* const server : list) {
            if (left - 1 < config_.min_quorum) continue;
            if (server->voter && most < 1) continue;
            removed.push_back(server->raft_id);
            --left;
            most -= std::min<std::size_t>(most, 1);
        }
    }
    return removed;
}

MemberChanges Autopilot::poll(Instant now, const std::vector<SeenServer>& servers) {
    observe(now, servers);
    next_poll_ = now + usual_interval;
    MemberChanges changes;
    for (const SeenServer& server : servers) {
        if (may_vote(now, server)) changes.promote.push_back(server.raft_id);
        if (!server.voter && !server.came_back) next_poll_ = now + catch_up_interval;
    }
    if (!changes.promote.empty()) return changes;
    if (config_.cleanup_dead_servers && has_reachable_quorum(servers))
        changes.remove = dead(servers);
    return changes;
}

}  // namespace drover::control
