// See group_news.hpp.
#include "engine/server/group_news.hpp"

#include <algorithm>
#include <utility>

namespace drover::server {
namespace {

// A leadership transfer leaves the cluster briefly without a leader. That is not logged as a loss.
constexpr Duration hand_over_time = std::chrono::seconds{1};
constexpr Duration least_patience = std::chrono::seconds{5};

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

std::string joined(const std::vector<std::string>& titles) {
    std::string text;
    for (const std::string& title : titles) text += (text.empty() ? "" : ", ") + title;
    return text;
}

std::size_t voters(const GroupSight& sight) {
    return static_cast<std::size_t>(
        std::count_if(sight.servers.begin(), sight.servers.end(),
                      [](const auto& one) { return one.second.standing == Standing::voter; }));
}

std::string voters_text(const GroupSight& sight) {
    const std::size_t count = voters(sight);
    return count == 1 ? "1 voter" : std::to_string(count) + " voters";
}

std::string majority_text(const GroupSight& sight) {
    const std::size_t count = voters(sight);
    return "; " + voters_text(sight) + ", and a majority is " + std::to_string(count / 2 + 1);
}

std::string title_of(const GroupSight& sight, raft::RaftId id) {
    const auto found = sight.servers.find(id);
    return found == sight.servers.end() || found->second.title.empty()
               ? "a server that has not made itself known yet"
               : found->second.title;
}

bool takes_part(std::optional<Standing> standing) {
    return standing == Standing::learner || standing == Standing::voter;
}

}  // namespace

Duration GroupNews::patience() const { return std::max(least_patience, 5 * election_timeout_); }

std::optional<Instant> GroupNews::next_look() const {
    if (leader_ || outside_) return std::nullopt;
    if (!lost_.empty()) return leaderless_since_ + hand_over_time;
    if (!missing_told_) return leaderless_since_ + patience();
    return std::nullopt;
}

bool GroupNews::is_due(Instant now, std::optional<raft::RaftId> leader, raft::Term term,
                       bool all_known) {
    const bool changed = all_known && std::exchange(servers_changed_, false);
    const auto next = next_look();
    return changed || !knows(leader, term) || (next && now >= *next);
}

std::vector<Report> GroupNews::look(Instant now, const GroupSight& sight) {
    if (sight.outside) {
        // The removal has already been logged, and a removed server receives no further updates.
        *this = GroupNews{now, election_timeout_};
        outside_ = true;
        servers_changed_ = false;
        return {};
    }
    if (std::exchange(outside_, false)) {
        back_ = true;
        leaderless_since_ = now;
    }
    if (!knows(sight.leader, sight.term)) tell_leader(now, sight);
    if (!leader_) tell_loss(now, sight);
    if (sight.settled) tell_servers(sight);
    return std::exchange(lines_, {});
}

void GroupNews::tell_leader(Instant now, const GroupSight& sight) {
    const auto before = std::exchange(leader_, sight.leader);
    const raft::Term term_before = std::exchange(term_, sight.term);
    if (!leader_) {
        leaderless_since_ = now;
        // Losing leadership within the same term means that this server lost its quorum and stepped
        // down.
        if (before == sight.self && sight.term == term_before)
            return tell_missing(now, sight, true);
        if (before == sight.self) return;
        lost_ = title_of(sight, *before);
        const auto known = sight.servers.find(*before);
        lost_heard_ = known == sight.servers.end() ? now : known->second.heard;
        return;
    }
    std::string text = *leader_ == sight.self
                           ? "this server leads the cluster now: term " +
                                 std::to_string(term_.value()) + ", " + voters_text(sight)
                           : title_of(sight, *leader_) + " leads the cluster now, in term " +
                                 std::to_string(term_.value());
    if (missing_told_) {
        text = "a majority is back after " + for_how_long(now - leaderless_since_) + ": " + text;
    }
    say(Severity::info, std::move(text));
    lost_.clear();
    missing_told_ = false;
}

void GroupNews::tell_loss(Instant now, const GroupSight& sight) {
    const bool fell_silent = now - lost_heard_ >= election_timeout_ / 2;
    if (!lost_.empty() && (fell_silent || now >= leaderless_since_ + hand_over_time)) {
        say(Severity::info, "the leader " + std::exchange(lost_, {}) + " was lost, last heard " +
                                for_how_long(now - lost_heard_) +
                                " ago; there is no leader until the others elect one");
    }
    if (!missing_told_ && now >= leaderless_since_ + patience()) tell_missing(now, sight, false);
}

// Logs which voters are unreachable. A former leader knows how long each has been silent. Followers
// talk to each other only in elections, so a follower knows only who has spoken since the leader
// was lost.
void GroupNews::tell_missing(Instant now, const GroupSight& sight, bool led) {
    missing_told_ = true;
    const Duration leaderless = now - leaderless_since_;
    std::vector<std::string> missing;
    std::size_t heard = 0;
    for (const auto& [id, server] : sight.servers) {
        if (server.standing != Standing::voter) continue;
        const Duration silence = now - server.heard;
        if (id == sight.self || silence < (led ? election_timeout_ : leaderless)) {
            ++heard;
        } else {
            missing.push_back(title_of(sight, id) + (led ? " for " + for_how_long(silence) : ""));
        }
    }
    const std::string since = led ? "this server no longer leads the cluster"
                                  : "the cluster has had no leader for " + for_how_long(leaderless);
    const std::size_t needed = voters(sight) / 2 + 1;
    if (heard >= needed) {
        return say(Severity::warning,
                   since +
                       ", though a majority can be reached from here: check that the "
                       "servers reach each other, and their disks");
    }
    say(Severity::warning, since + ": of " + voters_text(sight) + " " + std::to_string(needed) +
                               " are needed, and " + std::to_string(heard) +
                               (heard == 1 ? " is" : " are") + " in reach. Not heard" +
                               (led ? ": " : " since then: ") + joined(missing) +
                               ". Start them, or check that these addresses can be reached from "
                               "here");
}

void GroupNews::tell_servers(const GroupSight& sight) {
    if (!told_) {
        told_ = sight.servers;
        const bool back = std::exchange(back_, false);
        const auto self = told_->find(sight.self);
        if (self != told_->end() && self->second.standing == Standing::learner) {
            say(Severity::info, std::string{"this server is "} +
                                    (back ? "back in the cluster; it votes once it has been "
                                            "healthy for a while"
                                          : "a member of the cluster; it votes once it "
                                            "has caught up"));
        }
        return;
    }
    const auto before = *told_;
    for (const auto& [id, server] : sight.servers) {
        const auto known = before.find(id);
        const auto was =
            known == before.end() ? std::nullopt : std::optional{known->second.standing};
        // A server that is still joining keeps its previously logged status.
        if (server.standing == Standing::comes) {
            if (was && !takes_part(was)) continue;
        } else if (was != server.standing) {
            tell_change(sight, id, was, server.standing, title_of(sight, id));
        }
        (*told_)[id] = server;
    }
    for (const auto& [id, server] : before) {
        if (sight.servers.contains(id)) continue;
        tell_change(sight, id, server.standing, std::nullopt, server.title);
        told_->erase(id);
    }
}

void GroupNews::tell_change(const GroupSight& sight, raft::RaftId id,
                            std::optional<Standing> before, std::optional<Standing> after,
                            const std::string& title) {
    const std::string who = id == sight.self ? "this server" : title;
    const bool was_away = before == Standing::left || before == Standing::dead;
    const std::string majority = majority_text(sight);
    if (after == Standing::voter) {
        return say(Severity::info, who + " votes now" + majority);
    }
    if (after == Standing::learner) {
        return say(Severity::info,
                   who + (before == Standing::voter ? " no longer has a vote" + majority
                          : was_away ? " came back; it votes once it has been healthy for "
                                       "a while"
                                     : " was added to the cluster; it votes once it "
                                       "has caught up"));
    }
    if (after == Standing::left) return say(Severity::info, who + " left the cluster" + majority);
    if (after == Standing::dead) {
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
