#include "engine/server/members/cluster_logger.hpp"

#include <algorithm>
#include <ranges>
#include <utility>

#include "engine/base/strings.hpp"

namespace drover::server {
namespace {

// A leadership transfer leaves the cluster briefly without a leader. That is not logged as a loss.
constexpr Duration hand_over_time = std::chrono::seconds{1};
constexpr Duration quorum_warning_delay_min = std::chrono::seconds{5};

std::string for_how_long(Duration time) {
    const auto whole = [&](Duration unit, const char* name) {
        return std::to_string(time / unit) + " " + name;
    };
    if (time >= std::chrono::hours{2}) return whole(std::chrono::hours{1}, "h");
    if (time >= std::chrono::minutes{2}) return whole(std::chrono::minutes{1}, "min");
    if (time >= std::chrono::seconds{10}) return whole(std::chrono::seconds{1}, "s");
    const auto tenths = time / std::chrono::milliseconds{100};
    return std::to_string(tenths / 10) + "." + std::to_string(tenths % 10) + " s";
}

std::size_t voters(const GroupStatus& status) {
    return static_cast<std::size_t>(std::ranges::count(
        std::views::values(status.servers), MemberStatus::voter, &GroupServer::standing));
}

std::string voters_text(const GroupStatus& status) {
    const std::size_t count = voters(status);
    return count == 1 ? "1 voter" : std::to_string(count) + " voters";
}

std::string majority_text(const GroupStatus& status) {
    const std::size_t count = voters(status);
    return "; " + voters_text(status) + ", and a majority is " + std::to_string(count / 2 + 1);
}

std::string title_of(const GroupStatus& status, raft::RaftId id) {
    const auto found = status.servers.find(id);
    return found == status.servers.end() || found->second.title.empty()
               ? "a server that has not made itself known yet"
               : found->second.title;
}

bool takes_part(std::optional<MemberStatus> standing) {
    return standing == MemberStatus::learner || standing == MemberStatus::voter;
}

}  // namespace

Duration ClusterLogger::quorum_warning_delay() const {
    return std::max(quorum_warning_delay_min, 5 * election_timeout_);
}

std::optional<Instant> ClusterLogger::next_poll() const {
    if (leader_ || outside_) return std::nullopt;
    if (!lost_.empty()) return leaderless_since_ + hand_over_time;
    if (!missing_logged_) return leaderless_since_ + quorum_warning_delay();
    return std::nullopt;
}

bool ClusterLogger::is_due(Instant now, std::optional<raft::RaftId> leader, raft::Term term,
                           bool all_known) {
    const bool changed = all_known && std::exchange(servers_changed_, false);
    const auto next = next_poll();
    return changed || !knows(leader, term) || (next && now >= *next);
}

std::vector<Report> ClusterLogger::poll(Instant now, const GroupStatus& status) {
    if (status.outside) {
        // The removal has already been logged, and a removed server receives no further updates.
        *this = ClusterLogger{now, election_timeout_};
        outside_ = true;
        servers_changed_ = false;
        return {};
    }
    if (std::exchange(outside_, false)) {
        back_ = true;
        leaderless_since_ = now;
    }
    if (!knows(status.leader, status.term)) log_leader(now, status);
    if (!leader_) log_leader_loss(now, status);
    if (status.settled) log_members(status);
    return std::exchange(lines_, {});
}

void ClusterLogger::log_leader(Instant now, const GroupStatus& status) {
    const auto before = std::exchange(leader_, status.leader);
    const raft::Term term_before = std::exchange(term_, status.term);
    if (!leader_) {
        leaderless_since_ = now;
        // Losing leadership within the same term means that this server lost its quorum and stepped
        // down.
        if (before == status.self && status.term == term_before)
            return log_missing_voters(now, status, true);
        if (before == status.self) return;
        lost_ = title_of(status, *before);
        const auto known = status.servers.find(*before);
        lost_heard_ = known == status.servers.end() ? now : known->second.heard;
        return;
    }
    std::string text = *leader_ == status.self
                           ? "this server leads the cluster now: term " +
                                 std::to_string(term_.value()) + ", " + voters_text(status)
                           : title_of(status, *leader_) + " leads the cluster now, in term " +
                                 std::to_string(term_.value());
    if (missing_logged_) {
        text = "a majority is back after " + for_how_long(now - leaderless_since_) + ": " + text;
    }
    say(Severity::info, std::move(text));
    lost_.clear();
    missing_logged_ = false;
}

void ClusterLogger::log_leader_loss(Instant now, const GroupStatus& status) {
    const bool fell_silent = now - lost_heard_ >= election_timeout_ / 2;
    if (!lost_.empty() && (fell_silent || now >= leaderless_since_ + hand_over_time)) {
        say(Severity::info, "the leader " + std::exchange(lost_, {}) + " was lost, last heard " +
                                for_how_long(now - lost_heard_) +
                                " ago; there is no leader until the others elect one");
    }
    if (!missing_logged_ && now >= leaderless_since_ + quorum_warning_delay())
        log_missing_voters(now, status, false);
}

// Logs which voters are unreachable. A former leader knows how long each has been silent. Followers
// talk to each other only in elections, so a follower knows only who has spoken since the leader
// was lost.
void ClusterLogger::log_missing_voters(Instant now, const GroupStatus& status, bool led) {
    missing_logged_ = true;
    const Duration leaderless = now - leaderless_since_;
    std::vector<std::string> missing;
    std::size_t heard = 0;
    for (const auto& [id, server] : status.servers) {
        if (server.standing != MemberStatus::voter) continue;
        const Duration silence = now - server.heard;
        if (id == status.self || silence < (led ? election_timeout_ : leaderless)) {
            ++heard;
        } else {
            missing.push_back(title_of(status, id) + (led ? " for " + for_how_long(silence) : ""));
        }
    }
    const std::string since = led ? "this server no longer leads the cluster"
                                  : "the cluster has had no leader for " + for_how_long(leaderless);
    const std::size_t needed = voters(status) / 2 + 1;
    if (heard >= needed) {
        return say(Severity::warning,
                   since +
                       ", though a majority can be reached from here: check that the "
                       "servers reach each other, and their disks");
    }
    say(Severity::warning, since + ": of " + voters_text(status) + " " + std::to_string(needed) +
                               " are needed, and " + std::to_string(heard) +
                               (heard == 1 ? " is" : " are") + " in reach. Not heard" +
                               (led ? ": " : " since then: ") + joined(missing, ", ") +
                               ". Start them, or check that these addresses can be reached from "
                               "here");
}

void ClusterLogger::log_members(const GroupStatus& status) {
    if (!logged_) {
        logged_ = status.servers;
        const bool back = std::exchange(back_, false);
        const auto self = logged_->find(status.self);
        if (self != logged_->end() && self->second.standing == MemberStatus::learner) {
            say(Severity::info, std::string{"this server is "} +
                                    (back ? "back in the cluster; it votes once it has been "
                                            "healthy for a while"
                                          : "a member of the cluster; it votes once it "
                                            "has caught up"));
        }
        return;
    }
    const auto before = *logged_;
    for (const auto& [id, server] : status.servers) {
        const auto known = before.find(id);
        const auto was =
            known == before.end() ? std::nullopt : std::optional{known->second.standing};
        // A server that is still joining keeps its previously logged status.
        if (server.standing == MemberStatus::comes) {
            if (was && !takes_part(was)) continue;
        } else if (was != server.standing) {
            log_member_change(status, id, was, server.standing, title_of(status, id));
        }
        (*logged_)[id] = server;
    }
    for (const auto& [id, server] : before) {
        if (status.servers.contains(id)) continue;
        log_member_change(status, id, server.standing, std::nullopt, server.title);
        logged_->erase(id);
    }
}

void ClusterLogger::log_member_change(const GroupStatus& status, raft::RaftId id,
                                      std::optional<MemberStatus> before,
                                      std::optional<MemberStatus> after, const std::string& title) {
    const std::string who = id == status.self ? "this server" : title;
    const bool was_away = before == MemberStatus::left || before == MemberStatus::dead;
    const std::string majority = majority_text(status);
    if (after == MemberStatus::voter) {
        return say(Severity::info, who + " votes now" + majority);
    }
    if (after == MemberStatus::learner) {
        return say(Severity::info,
                   who + (before == MemberStatus::voter ? " no longer has a vote" + majority
                          : was_away ? " came back; it votes once it has been healthy for "
                                       "a while"
                                     : " was added to the cluster; it votes once it "
                                       "has caught up"));
    }
    if (after == MemberStatus::left)
        return say(Severity::info, who + " left the cluster" + majority);
    if (after == MemberStatus::dead) {
        return say(Severity::warning,
                   who +
                       " has not answered for a long time, is considered dead and was "
                       "removed" +
                       majority +
                       ". Start it, and it is taken in again; if it is gone for "
                       "good, start another one in its place");
    }
    if (takes_part(before)) {
        return say(Severity::info, who + " was removed from the cluster for good" + majority);
    }
    if (was_away) say(Severity::info, who + " was forgotten: it does not come back by itself");
}

}  // namespace drover::server
