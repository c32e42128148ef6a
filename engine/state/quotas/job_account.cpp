#include "engine/state/quotas/job_account.hpp"

#include <algorithm>
#include <limits>

#include "engine/base/sometimes.hpp"
#include "engine/schema/objects/statuses.hpp"
#include "engine/state/borrowed_view.hpp"
#include "engine/state/rows.hpp"
#include "engine/state/rules/group_index.hpp"
#include "engine/state/rules/holding.hpp"

namespace drover::state {

JobAccount::JobAccount(const Tables& tables, const QuotaLedger& ledger, const JobKey& key,
                       Rows rows)
    : tables_{tables},
      ledger_{ledger},
      job_{borrowed_view(tables).job(key)},
      total_(ledger.limits().size()),
      live_sum_{total_} {
    if (rows == Rows::unsettled) {
        read_unsettled(key);
        return;
    }
    const StateView view = borrowed_view(tables);
    for (const AllocationPtr& row : view.allocations_of(key)) put(*row);
}

void JobAccount::read_unsettled(const JobKey& key) {
    const StateView view = borrowed_view(tables_);
    std::set<std::string_view> names;
    bool has_vacancy = false;
    const auto unsettled = owned(tables_.derived.unsettled_by_job, key);
    for (auto at = unsettled.begin(); at != unsettled.end(); ++at) {
        const AllocationRow& row = **tables_.of<Allocations>().find(at.key().id);
        const bool is_due = row.terminal() && vacancy_of(tables_, job_, row).due_below > 0;
        if (is_due || may_still_run(tables_, row)) names.insert(row.body.name());
        has_vacancy = has_vacancy || is_due;
    }
    if (names.empty()) return;
    // Of the other instances, only their number matters, and only to a vacancy.
    std::map<std::string_view, std::pair<std::string_view, bool>> others;  // group, and if it lives
    for (const AllocationPtr& row : view.allocations_of(key)) {
        if (names.contains(row->body.name())) {
            put(*row);
            if (!row->terminal()) add_shares(live_sum_, ledger_.shares_of(*row));
        } else if (has_vacancy && role_of(*row) == InstanceRole::holder &&
                   (!row->terminal() || vacancy_of(tables_, job_, *row).is_final)) {
            auto& [group, is_live] = others[row->body.name()];
            group = row->body.task_group();
            is_live = is_live || !row->terminal();
        }
    }
    for (const auto& [name, other] : others) {
        if (const auto found = groups_.find(other.first); found != groups_.end())
            ++(other.second ? found->second.live : found->second.final);
    }
    for (auto& [name, group] : groups_) settle(group);
}

JobAccount::Key JobAccount::key_for(const AllocationRow& row) {
    return {std::string{row.body.name()}, runs_on_every_node(*row.job) ? row.node_id : Uuid{},
            role_of(row)};
}

JobAccount::Key JobAccount::key_for(const NewAllocation& allocation) {
    return {std::string{allocation.name},
            runs_on_every_node(*allocation.job) ? allocation.node : Uuid{}, allocation.role};
}

JobAccount::Claim JobAccount::claim_for(const AllocationRow& row) const {
    Claim claim{row.id, row.body.create_index(), {}};
    if (row.terminal()) {
        claim.state = is_ending(row) && may_still_run(tables_, row) ? Claim::ending : Claim::ended;
        claim.vacancy = vacancy_of(tables_, job_, row);
        // It counts anyway, so its vacancy is the one that costs nothing more.
        constexpr std::uint64_t first = std::numeric_limits<std::uint64_t>::max();
        if (claim.state == Claim::ending) {
            claim.vacancy.decided_at = first;
        } else if (claim.vacancy.is_wanted) {
            // It had the room until it failed, and a failure is no decision of the servers.
            claim.vacancy.decided_at = first - 1;
        }
        if (claim.state == Claim::ended && claim.vacancy.due_below == 0) return claim;
    } else if (row.client_status == ClientStatus::unknown) {
        claim.state = Claim::unknown;
    }
    claim.shares = ledger_.shares_of(row);
    const schema::TaskGroup* const group = indexed_group(row.job, row.body.task_group());
    claim.runs_beside_others = row.client_status == ClientStatus::running ||
                               (row.client_status == ClientStatus::pending && group != nullptr &&
                                !starts_after_predecessors(tables_, *group, role_of(row)));
    return claim;
}

JobAccount::Claim JobAccount::claim_for(const NewAllocation& allocation) const {
    return {{},
            std::numeric_limits<std::uint64_t>::max(),
            ledger_.shares_of(allocation.job->node_pool(), allocation.size),
            Claim::live,
            !starts_after_predecessors(tables_, allocation.group, allocation.role)};
}

// A live allocation decides, or else the newest one that has left a vacancy or has kept its name.
void JobAccount::decide(Instance& instance) {
    const Claim* newest = nullptr;
    bool is_live = false;
    for (const Claim& claim : instance.claims) {
        is_live = is_live || claim.state <= Claim::unknown;
        if ((claim.vacancy.is_final || claim.vacancy.due_below > 0) &&
            (newest == nullptr || newest->create_index <= claim.create_index))
            newest = &claim;
    }
    instance.vacancy = is_live || newest == nullptr ? Vacancy{} : newest->vacancy;
    instance.is_live = is_live;
    if (instance.vacancy.due_below > 0) instance.room = newest->shares;
}

void JobAccount::recount(Instance& instance, bool keeps_room) {
    instance.counted.resize(total_.size());
    for (std::size_t limit = 0; limit < total_.size(); ++limit) {
        std::int64_t live = 0, together = 0, largest = keeps_room ? instance.room[limit] : 0;
        for (const Claim& claim : instance.claims) {
            if (claim.state == Claim::ended) continue;
            if (claim.state == Claim::live) live += claim.shares[limit];
            if (claim.runs_beside_others) together += claim.shares[limit];
            largest = std::max({largest, live, together, claim.shares[limit]});
        }
        total_[limit] += largest - std::exchange(instance.counted[limit], largest);
    }
}

void JobAccount::Group::count(const Instance& instance, int change) {
    if (instance.is_live) live += change;
    if (instance.vacancy.is_final) final += change;
    if (instance.vacancy.is_wanted && instance.vacancy.due_below > 0) wanted_vacancies += change;
}

// A scale-down may stop a final instance and keep one that is to be rescheduled. So the final ones
// take only the places that those leave.
std::int64_t JobAccount::Group::places_left(const Vacancy& vacancy) const {
    const std::int64_t open = vacancy.due_below - live;
    return open - std::clamp<std::int64_t>(open - wanted_vacancies, 0, final) - std::ssize(kept);
}

void JobAccount::settle(Group& group) {
    while (!group.kept.empty() && group.places_left(group.kept.rbegin()->second->vacancy) < 0) {
        recount(*group.kept.rbegin()->second, false);
        group.surplus.insert(group.kept.extract(std::prev(group.kept.end())));
    }
    while (!group.surplus.empty() &&
           group.places_left(group.surplus.begin()->second->vacancy) > 0) {
        SOMETIMES("state.quota_keeps_room");
        recount(*group.surplus.begin()->second, true);
        group.kept.insert(group.surplus.extract(group.surplus.begin()));
    }
}

template <class Edit>
void JobAccount::change(const Key& key, std::string_view group_name, const Edit& edit) {
    Instance& instance = instances_[key];
    if (key.role != InstanceRole::holder || key.node != Uuid{}) {  // no count limits these
        edit(instance.claims);
        decide(instance);
        return recount(instance, instance.vacancy.due_below > 0);
    }
    Group& group = groups_[std::string{group_name}];
    const auto rank = [&] {
        return Rank{instance.vacancy.due_below, instance.vacancy.decided_at, key.name};
    };
    group.count(instance, -1);
    if (instance.vacancy.due_below > 0 && group.kept.erase(rank()) == 0)
        group.surplus.erase(rank());
    edit(instance.claims);
    decide(instance);
    group.count(instance, 1);
    const bool is_due = instance.vacancy.due_below > 0;
    const bool is_kept = is_due && !group.kept.empty() && rank() < group.kept.rbegin()->first;
    if (is_due) (is_kept ? group.kept : group.surplus).emplace(rank(), &instance);
    recount(instance, is_kept);
    settle(group);
    if (!group.kept.empty() && group.kept.rbegin()->second->vacancy.is_wanted &&
        !group.surplus.empty() && !group.surplus.begin()->second->vacancy.is_wanted)
        SOMETIMES("state.failure_outranks_lost_instance");
}

void JobAccount::stop(AllocationRow row, bool is_lost) {
    row.desired_status = DesiredStatus::stop;
    if (is_lost && !row.client_terminal()) row.client_status = ClientStatus::lost;
    put(row);
}

void JobAccount::put(const AllocationRow& row) {
    const Key key = key_for(row);
    Claim claim = claim_for(row);
    const bool is_history =
        claim.state == Claim::ended && !claim.vacancy.is_final && claim.vacancy.due_below == 0;
    if (is_history && !instances_.contains(key)) return;
    change(key, row.body.task_group(), [&](std::vector<Claim>& claims) {
        std::erase_if(claims, [&](const Claim& one) { return one.id == row.id; });
        if (!is_history) claims.push_back(std::move(claim));
    });
}

void JobAccount::resize(const AllocationRow& row, const schema::Job& job, const Consumption& size) {
    change(key_for(row), row.body.task_group(), [&](std::vector<Claim>& claims) {
        const auto own = std::ranges::find(claims, row.id, &Claim::id);
        if (own != claims.end()) own->shares = ledger_.shares_of(job.node_pool(), size);
    });
}

bool JobAccount::is_vacant(std::string_view name) const {
    const auto found = instances_.find({std::string{name}, {}, InstanceRole::holder});
    return found == instances_.end() || (!found->second.is_live && !found->second.vacancy.is_final);
}

// Most placements are new instances of a group without vacancies, and need no record.
bool JobAccount::is_unrelated(const Key& key, std::string_view group) const {
    const auto found = groups_.find(group);
    return !instances_.contains(key) && (found == groups_.end() || found->second.kept.empty());
}

void JobAccount::add(const NewAllocation& allocation) {
    const Key key = key_for(allocation);
    Claim claim = claim_for(allocation);
    if (is_unrelated(key, allocation.group.name())) {
        if (key.role == InstanceRole::holder) ++groups_[allocation.group.name()].live;
        return add_shares(total_, claim.shares);
    }
    change(key, allocation.group.name(), [&](auto& claims) { claims.push_back(std::move(claim)); });
}

Shares JobAccount::growth(const NewAllocation& allocation, const AllocationRow* replaced) {
    const Key key = key_for(allocation);
    Claim claim = claim_for(allocation);
    if (replaced == nullptr && is_unrelated(key, allocation.group.name())) return claim.shares;
    const Shares before = total_;
    const Key old_key = replaced != nullptr ? key_for(*replaced) : key;
    const std::vector<Claim> old_claims = instances_[old_key].claims;
    if (replaced != nullptr) stop(*replaced, false);
    change(key, allocation.group.name(), [&](auto& claims) { claims.push_back(std::move(claim)); });
    Shares more = total_;
    add_shares(more, before, -1);
    change(key, allocation.group.name(), [](auto& claims) { claims.pop_back(); });
    change(old_key, allocation.group.name(), [&](auto& claims) { claims = old_claims; });
    return more;
}

}  // namespace drover::state
