#include "engine/scheduler/reconcile/holders.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "engine/base/sometimes.hpp"
#include "engine/scheduler/feasible/names.hpp"
#include "engine/scheduler/reconcile/reschedule.hpp"
#include "engine/schema/allocation.pb.h"
#include "engine/schema/job.pb.h"
#include "engine/schema/objects/placement_scores.hpp"
#include "engine/schema/objects/statuses.hpp"
#include "engine/state/rules/placement_order.hpp"

namespace drover::scheduler {
namespace {

using state::ClientStatus;

// Returns the name of the group's leader task, or an empty string if it has no leader.
std::string leader_of(const state::AllocationRow& row) {
    const auto* group = group_of(row);
    if (group == nullptr) return {};
    for (const auto& task : group->tasks()) {
        if (task.leader()) return task.name();
    }
    return {};
}

// Returns the start time of the leader task, or else of the longest-running task. 0 means that no
// task has started.
std::int64_t started_at(const state::AllocationRow& row) {
    const std::string leader = leader_of(row);
    std::int64_t oldest = 0;
    for (const auto& task : row.body.task_states()) {
        if (!leader.empty() && task.task() != leader) continue;
        const std::int64_t started = task.started_at();
        if (started > 0 && (oldest == 0 || started < oldest)) oldest = started;
    }
    return oldest;
}

bool scores_better(const state::AllocationRow& replacement, const state::AllocationRow& original) {
    const bool usable = replacement.client_status == ClientStatus::running ||
                        original.client_status != ClientStatus::running;
    const auto theirs = schema::best_norm_score(replacement.body.metrics());
    const auto ours = schema::best_norm_score(original.body.metrics());
    return usable && (!ours || theirs > ours);
}

bool ran_longer(const state::AllocationRow& replacement, const state::AllocationRow& original) {
    const std::int64_t theirs = started_at(replacement);
    const std::int64_t ours = started_at(original);
    if (theirs == 0 && ours == 0) return scores_better(replacement, original);
    if (theirs == 0 || ours == 0) return ours == 0;
    return theirs <= ours;
}

bool replacement_wins(const std::string& strategy, const state::AllocationRow& replacement,
                      const state::AllocationRow& original) {
    if (strategy == "keep_original") return false;
    if (strategy == "keep_replacement") return true;
    if (strategy == "longest_running") {
        SOMETIMES("scheduler.longest_running_compared");
        return ran_longer(replacement, original);
    }
    return scores_better(replacement, original);
}

// In rising priority: a present allocation beats an absent one, and finished batch work beats both.
enum class Presence : std::uint8_t { absent, there, done };

struct Contender {
    bool trial = false;
    std::uint64_t index{};
    state::PlacementOrder placed;
    state::AllocationPtr row;
    AllocationSet Classes::* found = nullptr;
    Presence presence{};

    [[nodiscard]] auto name() const { return std::pair{trial, index}; }
    [[nodiscard]] auto order() const { return std::tuple{trial, index, placed, row->id}; }
    [[nodiscard]] bool is_back() const { return found == &Classes::reconnecting; }
    [[nodiscard]] auto version() const {
        return std::pair{row->body.job_create_index(), row->body.job_version()};
    }
};

Presence presence_of(const Contender& one, bool batch) {
    const auto& row = *one.row;
    if (batch && row.client_status == ClientStatus::complete) return Presence::done;
    // An allocation that was disconnected counts as present only after it reports that it is
    // running.
    const bool has_reported = row.client_status == ClientStatus::running ||
                              (row.client_status != ClientStatus::unknown && !last_unknown(row));
    // One that returns only to be migrated must not displace its replacement.
    const bool may_hold = one.found == &Classes::untainted || one.is_back() ||
                          (one.found == &Classes::migrate && !needs_to_reconnect(row));
    const bool is_there = has_reported && !row.terminal() && may_hold;
    return is_there ? Presence::there : Presence::absent;
}

// Follows chains of replacements. An earlier release may have given a replacement another name.
class Successors {
public:
    explicit Successors(const std::vector<state::AllocationPtr>& known) {
        for (const auto& row : known) by_id_.emplace(row->id, row);
    }
    // Returns the last non-terminal replacement in the chain, or null.
    [[nodiscard]] state::AllocationPtr of(const state::AllocationRow& row) const {
        state::AllocationPtr last;
        std::set<Uuid> seen{row.id};
        std::string_view next = row.body.next_allocation();
        while (!next.empty()) {
            const auto at = by_id_.find(state::to_uuid(next));
            if (at == by_id_.end() || !seen.insert(at->first).second) break;
            if (!at->second->terminal()) last = at->second;
            next = at->second->body.next_allocation();
        }
        return last;
    }

private:
    std::map<Uuid, state::AllocationPtr> by_id_;
};

std::vector<Contender> contenders(const Classes& classes, const Contest& contest) {
    std::vector<Contender> all;
    std::optional<Successors> successors;  // built on first use
    for (const auto found : {&Classes::untainted, &Classes::migrate, &Classes::lost,
                             &Classes::disconnecting, &Classes::reconnecting, &Classes::expiring}) {
        for (const auto& [id, row] : classes.*found) {
            Contender one{contest.trials.contains(id),
                          index_of(row->body.name()),
                          state::placement_order(*row),
                          row,
                          found,
                          {}};
            one.presence = presence_of(one, contest.batch);
            if (!row->body.next_allocation().empty() && !row->terminal()) {
                SOMETIMES("scheduler.replaced_allocation_lives");
                if (!successors) successors.emplace(contest.known);
                if (const auto next = successors->of(*row)) one.index = index_of(next->body.name());
            }
            all.push_back(std::move(one));
        }
    }
    std::sort(all.begin(), all.end(),
              [](const auto& a, const auto& b) { return a.order() < b.order(); });
    return all;
}

// `later` was placed after `earlier`.
bool later_wins(const Contender& earlier, const Contender& later, const std::string& strategy) {
    if (earlier.presence != later.presence) return later.presence > earlier.presence;
    // Among absent allocations the newest wins, because it is the one to replace.
    if (later.presence == Presence::absent) return true;
    if (later.presence == Presence::done) return false;
    if (earlier.version() != later.version()) return later.version() > earlier.version();
    if (earlier.is_back() == later.is_back()) return false;
    return earlier.is_back() ? replacement_wins(strategy, *later.row, *earlier.row)
                             : !replacement_wins(strategy, *earlier.row, *later.row);
}

RivalOutcome outcome_of(const Contender& loser, const Contender& holder) {
    const auto& row = *loser.row;
    if (loser.found == &Classes::lost || loser.found == &Classes::expiring)
        return RivalOutcome::lost;
    if (row.server_terminal()) return RivalOutcome::over;
    if (row.client_terminal()) {
        SOMETIMES("scheduler.rival_has_ended");
        return row.client_status == ClientStatus::failed ? RivalOutcome::superseded
                                                         : RivalOutcome::over;
    }
    const bool is_outdated = loser.version() < holder.version();
    if (loser.presence == Presence::absent) {
        SOMETIMES("scheduler.rival_unreachable");
        const bool may_win = !is_outdated && !should_migrate(row);
        return may_win ? RivalOutcome::waits : RivalOutcome::superseded;
    }
    if (is_outdated || loser.is_back() || holder.presence == Presence::done)
        return RivalOutcome::superseded;
    return holder.is_back() ? RivalOutcome::outdone : RivalOutcome::duplicate;
}

}  // namespace

std::vector<Rival> settle_names(Classes& classes, const Contest& contest) {
    std::vector<Rival> rivals;
    const auto all = contenders(classes, contest);
    for (auto begin = all.begin(); begin != all.end();) {
        const auto end = std::find_if(
            begin, all.end(), [&](const auto& other) { return other.name() != begin->name(); });
        auto holder = begin;
        for (auto next = begin + 1; next != end; ++next) {
            if (later_wins(*holder, *next, contest.strategy)) holder = next;
        }
        for (; begin != end; ++begin) {
            if (begin == holder) continue;
            rivals.push_back({begin->row, outcome_of(*begin, *holder)});
            (classes.*begin->found).erase(begin->row->id);
        }
    }
    return rivals;
}

std::size_t count_names(const std::vector<state::AllocationPtr>& rows) {
    std::set<std::pair<std::string_view, Uuid>> names;
    for (const auto& row : rows) {
        // A system job's allocations have the same name on every node.
        const bool is_per_node = row->job && type_of(*row->job) == schema::JobType::system;
        names.emplace(row->body.name(), is_per_node ? row->node_id : Uuid{});
    }
    return names.size();
}

}  // namespace drover::scheduler
