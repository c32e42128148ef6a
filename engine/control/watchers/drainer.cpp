// See drainer.hpp.
#include "engine/control/watchers/drainer.hpp"

#include <algorithm>
#include <span>
#include <utility>

#include "engine/base/fault_site.hpp"
#include "engine/base/saturating.hpp"
#include "engine/base/sometimes.hpp"
#include "engine/control/watchers/node_changes.hpp"
#include "engine/schema/allocation.pb.h"
#include "engine/schema/job.pb.h"
#include "engine/schema/node.pb.h"
#include "engine/schema/objects/csi_rules.hpp"
#include "engine/state/disruptions/disruption_budget.hpp"
#include "engine/state/disruptions/surge.hpp"
#include "engine/state/rules/future_times.hpp"

namespace drover::control {
namespace {

constexpr Duration round_interval = std::chrono::seconds{1};
constexpr Duration retry_interval = std::chrono::seconds{1};
constexpr std::size_t marks_max = 7281;  // in one entry

using Marks = std::map<Uuid, DrainRound::Mark>;

bool of_every_node(const state::AllocationRow& row) {
    return row.job->type() == "system" || row.job->type() == "sysbatch";
}

// A CSI plugin leaves last, because the other allocations need it to unmount their volumes.
bool of_csi_plugin(const state::AllocationRow& row) {
    return std::ranges::any_of(row.job->task_groups(), [&](const schema::TaskGroup& group) {
        return group.name() == row.body.task_group() && schema::runs_csi_plugin(group);
    });
}

bool of_batch(const state::AllocationRow& row) { return row.job->type() == "batch"; }

bool is_marked(const state::AllocationRow& row) { return row.body.desired_transition().migrate(); }

void mark(Marks& marks, const state::AllocationPtr& row) {
    if (!is_marked(*row)) marks[row->id] = {row, !of_batch(*row)};
}

std::optional<WallTime> deadline_of(const schema::Node& node) {
    const std::int64_t deadline = node.drain_strategy().force_deadline();
    if (deadline == 0) return std::nullopt;
    return WallTime{deadline};
}

// What a drain has to move off a node and has not moved yet.
struct Remaining {
    std::vector<state::AllocationPtr> ordinary;
    std::vector<state::AllocationPtr> of_system;  // empty where the drain leaves them alone
};

Remaining remaining_on(const state::StateView& view, const schema::Node& node) {
    Remaining remaining;
    for (const state::AllocationPtr& row : view.allocations_on(state::to_uuid(node.id()))) {
        if (row->client_terminal()) continue;
        if (!of_every_node(*row)) {
            (of_csi_plugin(*row) ? remaining.of_system : remaining.ordinary).push_back(row);
        } else if (!node.drain_strategy().ignore_system_jobs()) {
            SOMETIMES("control.drain_has_system_allocation");
            remaining.of_system.push_back(row);
        }
    }
    return remaining;
}

// Those of one job that are still where they must not stay, by group.
using Leaving = std::map<std::string, std::vector<state::AllocationPtr>>;

void mark_by_group(const state::StateView& view, const state::JobKey& key, const Leaving& leaving,
                   Marks& marks) {
    const state::JobPtr job = view.job(key);
    if (!job || job->stop()) return;  // all of it is stopped anyway
    state::DisruptionBudget budget{view, job, state::Disruption::drain};
    for (const state::AllocationPtr& row : view.allocations_of(key)) {
        if (marks.contains(row->id) && !row->terminal()) budget.force(row);  // at a deadline
    }
    for (const auto& group : job->task_groups()) {
        const auto here = leaving.find(group.name());
        if (here == leaving.end() || group.migrate().max_parallel() <= 0) continue;
        std::vector<state::AllocationPtr> rows = here->second;
        budget.sort(rows);
        for (const state::AllocationPtr& row : rows) {
            if (row->terminal() || is_marked(*row) || marks.contains(row->id)) continue;
            // The scheduler moves these, at the requests of SurgeWatcher.
            if (state::is_surge(*row) || state::moves_by_surge(view, job, *row)) continue;
            if (!budget.take(row)) {
                SOMETIMES("control.drain_awaits_budget");
                continue;
            }
            mark(marks, row);
        }
    }
}

EntryPtr transition(const state::StateView& view, std::span<const DrainRound::Mark> marks,
                    const Mint& mint) {
    auto entry = new_entry(mint);
    auto& body = *entry->mutable_transition_allocations();
    std::map<state::JobKey, state::JobPtr> jobs;
    for (const auto& [row, replace] : marks) {
        auto& one = *body.add_transitions();
        one.set_allocation_id(row->id.raw());
        one.mutable_transition()->set_migrate(true);
        if (!replace) one.mutable_transition()->set_migrate_disable_placement(true);
        const state::JobKey key = state::job_of(*row);
        const state::JobPtr registered = view.job(key);
        jobs.try_emplace(key, registered ? registered : row->job);
    }
    for (const auto& [key, job] : jobs) {
        *body.add_evaluations() = new_evaluation(mint, *job, "node-drain");
    }
    seal(*entry);
    return entry;
}

std::vector<EntryPtr> transitions(const state::StateView& view, const DrainRound& round,
                                  const Mint& mint) {
    std::vector<EntryPtr> entries;
    std::span<const DrainRound::Mark> rest{round.marks};
    while (!rest.empty()) {
        const bool is_cut = rest.size() > 1 && is_forced(FaultSite::drain_cut);
        const std::size_t count = is_cut ? 1 : std::min(rest.size(), marks_max);
        entries.push_back(transition(view, rest.first(count), mint));
        rest = rest.subspan(count);
    }
    return entries;
}

EntryPtr completion(const DrainRound::Emptied& emptied, const Mint& mint) {
    auto entry = new_entry(mint);
    auto& body = *entry->mutable_change_node_drain();
    body.set_node_id(emptied.node->id());
    body.set_outcome("complete");
    body.set_updated_at_ns(mint.wall.value());
    add_node_event(*body.mutable_event(), "Drain", "Node drain complete", mint.wall);
    if (emptied.at_deadline) {
        SOMETIMES("control.drain_hits_deadline");
        auto& detail = *body.mutable_event()->add_details();
        detail.set_key("deadline_reached");
        detail.set_value("true");
    }
    seal(*entry);
    return entry;
}

}  // namespace

DrainRound decide_drain(const state::StateView& view, const std::set<Uuid>& draining,
                        WallTime wall, const std::set<Uuid>& overdue) {
    DrainRound round;
    Marks marks;
    std::map<state::JobKey, Leaving> leaving;
    for (const Uuid& id : draining) {
        const state::NodePtr node = view.node(id);
        if (!node || !node->has_drain_strategy()) continue;
        const Remaining remaining = remaining_on(view, *node);
        const auto deadline = deadline_of(*node);
        const bool over = (deadline && *deadline <= wall) || overdue.contains(id);
        if (over || remaining.ordinary.empty()) {
            for (const auto& row : remaining.ordinary) mark(marks, row);
            for (const auto& row : remaining.of_system) mark(marks, row);
            round.emptied.push_back({node, over && !remaining.ordinary.empty()});
            continue;
        }
        if (deadline && (!round.next_deadline || *deadline < *round.next_deadline)) {
            round.next_deadline = deadline;
        }
        for (const auto& row : remaining.ordinary) {
            if (of_batch(*row)) continue;  // may finish
            leaving[state::job_of(*row)][std::string{row->body.task_group()}].push_back(row);
        }
    }
    for (const auto& [key, groups] : leaving) mark_by_group(view, key, groups, marks);
    for (auto& [id, one] : marks) round.marks.push_back(std::move(one));
    return round;
}

void Drainer::look_at(Instant at) {
    if (!next_round_ || at < *next_round_) next_round_ = at;
}

void Drainer::take_over(const state::StateView& view) {
    for (const state::NodePtr& node : view.nodes()) {
        if (node->has_drain_strategy()) nodes_.insert(state::to_uuid(node->id()));
    }
    if (!nodes_.empty()) look_at(Instant{});
}

void Drainer::changed(const state::Changes& changes, Instant now) {
    for (const state::NodePtr& node : changes.of<state::Nodes>()) {
        const Uuid id = state::to_uuid(node->id());
        if (!node->has_drain_strategy()) {
            nodes_.erase(id);
        } else if (nodes_.insert(id).second) {
            look_at(now);
        } else {
            look_at(now + round_interval);
        }
    }
    // A new version may have dropped max_surge without changing an allocation.
    const bool has_news =
        !changes.of<state::Allocations>().empty() || !changes.of<state::Jobs>().empty();
    if (!nodes_.empty() && has_news) look_at(now + round_interval);
}

void Drainer::applied(const Uuid& request) { in_flight_.erase(request); }

void Drainer::refused(const Uuid& request, Instant now) {
    // Not sooner, whatever was to follow it.
    if (in_flight_.erase(request) > 0) next_round_ = now + retry_interval;
}

std::set<Uuid> Drainer::overdue_nodes(const state::StateView& view, Moment moment) {
    std::set<Uuid> overdue;
    const std::map<Uuid, Limit> before = std::exchange(limits_, {});
    for (const Uuid& id : nodes_) {
        const state::NodePtr node = view.node(id);
        const auto deadline = node ? deadline_of(*node) : std::nullopt;
        if (!deadline || node->drain_strategy().deadline() == 0) continue;
        const Duration allowed = std::max(Duration{node->drain_strategy().deadline()}, Duration{});
        Limit limit{*deadline, saturating_add(moment.now, allowed)};
        const auto known = before.find(id);
        if (known != before.end() && known->second.deadline == *deadline) limit = known->second;
        limits_.emplace(id, limit);
        if (limit.latest <= moment.now && state::is_in_future(*deadline, moment.wall))
            overdue.insert(id);
    }
    return overdue;
}

std::vector<EntryPtr> Drainer::work(const state::StateView& future, Moment moment, Prng& prng) {
    std::vector<EntryPtr> entries;
    if (!next_round_ || *next_round_ > moment.now || !in_flight_.empty()) return entries;
    next_round_.reset();
    const DrainRound round =
        decide_drain(future, nodes_, moment.wall, overdue_nodes(future, moment));
    const Mint mint{moment.wall, prng};
    if (round.marks.empty()) {
        for (const auto& emptied : round.emptied) entries.push_back(completion(emptied, mint));
    } else {
        entries = transitions(future, round, mint);
        // A drain is over once the marks are written, and not because they were on their way:
        // whatever one that got lost was about would stay for ever.
        if (!round.emptied.empty()) look_at(moment.now);
    }
    for (const EntryPtr& entry : entries) in_flight_.insert(state::to_uuid(entry->request_id()));
    if (round.next_deadline) {
        SOMETIMES("control.drain_awaits_deadline");
        look_at(saturating_add(moment.now, *round.next_deadline - moment.wall));
        for (const auto& [node, limit] : limits_) {
            if (limit.latest > moment.now) look_at(limit.latest);
        }
    }
    return entries;
}

std::optional<Instant> Drainer::next_deadline() const {
    return in_flight_.empty() ? next_round_ : std::nullopt;
}

}  // namespace drover::control
