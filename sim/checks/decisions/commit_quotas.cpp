// Judges the writes of quotas, their use, and the room that they keep. See commit.hpp.

#include "engine/state/quotas/ledger.hpp"
#include "engine/state/rows.hpp"
#include "sim/checks/decisions/commit.hpp"
#include "sim/checks/decisions/model_reader.hpp"
#include "sim/model/placement/overlap.hpp"
#include "sim/model/placement/quotas.hpp"

namespace drover::sim {
namespace {

void check_quota_write(const Commit& commit) {
    const schema::QuotaChange& change = commit.entry.change_quota();
    const std::string& name = change.has_quota() ? change.quota().name() : change.remove();
    const bool is_used = std::ranges::any_of(commit.before.tables().of<state::Namespaces>().all(),
                                             [&](const auto& one) { return one->quota() == name; });
    const auto was = commit.before.find<state::Quotas>(name),
               now = commit.after.find<state::Quotas>(name);
    const bool is_right = change.has_quota() ? now && now != was : now == (is_used ? was : nullptr);
    commit.require("quota", is_right, "quota " + name, "is not written or kept as requested");
}

std::string kept_text(const model::Fleet& fleet) {
    std::string text;
    for (const auto& [job, claims] : fleet.quota_claims) {
        for (const model::QuotaClaim* const kept : model::kept_room(*claims))
            text += (text.empty() ? ", which keeps room for " : " and ") + kept->one.text();
    }
    return text;
}

void check_growth(const Commit& commit, const model::Fleet& before, const model::Fleet& after) {
    bool places = false, begins_overlap = false;
    commit.for_each_change<state::Allocations>([&](const auto& was, const auto& now) {
        const auto overlaps = [&](const state::AllocationPtr& row) {
            return model::allows_overlap(commit.world.part<ModelReader>().instance(row).group(),
                                         after.allows_overlap);
        };
        places = places || !was || (now && was->job != now->job);
        begins_overlap = begins_overlap || (was && now && !overlaps(was) && overlaps(now));
    });
    if (!places || begins_overlap) return;
    for (std::size_t i = 0; i < before.allowances.size(); ++i)
        commit.require("quota", model::may_reach(before.allowances[i], after.allowances[i].used),
                       "a plan",
                       "exceeds the quota " + before.allowances[i].quota + kept_text(after));
}

std::vector<const model::QuotaClaim*> counted_claims(const model::QuotaClaims& claims) {
    std::vector<const model::QuotaClaim*> counted = model::kept_room(claims);
    for (const model::QuotaClaim& claim : claims) {
        if (claim.is_live || claim.may_run) counted.push_back(&claim);
    }
    return counted;
}

// Room that was free may have been taken, so a replacement must not claim it later. It may take
// over the room of an instance of its group that no longer counts.
void check_kept_room(const Commit& commit, const model::Fleet& before, const model::Fleet& after) {
    const auto name_of = [](const model::QuotaClaim* claim) { return claim->one->name(); };
    for (const auto& [job, claims] : after.quota_claims) {
        const auto earlier = before.quota_claims.find(job);
        if (earlier == before.quota_claims.end()) continue;
        const auto was = counted_claims(*earlier->second), now = counted_claims(*claims);
        auto left = was;
        std::erase_if(left, [&](const model::QuotaClaim* claim) {
            return std::ranges::count(now, name_of(claim), name_of) != 0;
        });
        for (const model::QuotaClaim* const kept : model::kept_room(*claims)) {
            // One whose node has returned counts because it runs.
            if (kept->may_run || std::ranges::count(was, name_of(kept), name_of) != 0) continue;
            const auto giver = std::ranges::find_if(left, [&](const model::QuotaClaim* claim) {
                return claim->one->task_group() == kept->one->task_group() &&
                       std::ranges::equal(claim->amounts, kept->amounts, std::greater_equal{});
            });
            commit.require("quota", giver != left.end(), kept->one.text(),
                           "claims room again that it had freed");
            if (giver != left.end()) left.erase(giver);
        }
    }
}

void check_shown_use(const Commit& commit, const model::Fleet& fleet) {
    for (const model::Allowance& one : fleet.allowances) {
        const auto usage =
            state::quota_usage(commit.after.tables(), *commit.after.find<state::Quotas>(one.quota));
        bool is_shown = false;
        const auto matches = [&](const schema::QuotaResources& use) {
            return use.node_pool() == one.limit.node_pool() &&
                   std::array{use.cpu(), use.memory_mb()} == one.used;
        };
        for (const auto& used : usage.used()) {
            const schema::QuotaResources& total = used.value().region_limit();
            is_shown = matches(total) || std::ranges::any_of(total.node_pools(), matches);
        }
        commit.require(
            "quota", is_shown, "quota " + one.quota,
            "does not show its use of " + std::to_string(one.used[1]) + " MiB" + kept_text(fleet));
    }
}

}  // namespace

void check_quota_records(const Commit& commit) {
    if (commit.entry.has_change_quota()) check_quota_write(commit);
    using enum state::Table;
    const auto has_changed = [&](state::Table table) {
        return commit.after.table_index(table) == commit.after.applied_index();
    };
    if (commit.after.tables().of<state::Quotas>().empty() ||
        std::ranges::none_of(std::array{allocations, jobs, deployments, nodes}, has_changed))
        return;
    const auto& reader = commit.world.part<ModelReader>();
    reader.sample(commit.world, "quota-entries", commit.is_touched, [&] {
        const model::Fleet before = reader.fleet_of_quotas(commit.before),
                           after = reader.fleet_of_quotas(commit.after);
        if (commit.entry.has_apply_plan()) check_growth(commit, before, after);
        check_kept_room(commit, before, after);
        check_shown_use(commit, after);
        return std::size_t{0};
    });
}

}  // namespace drover::sim
