// Judges the writes of quotas, and the use that they show. See commit.hpp.

#include "engine/state/quotas/ledger.hpp"
#include "engine/state/rows.hpp"
#include "sim/checkers/decisions/commit.hpp"
#include "sim/checkers/decisions/model_reader.hpp"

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

void check_shown_use(const Commit& commit) {
    const model::Fleet fleet = commit.world.part<ModelReader>().fleet(commit.after);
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
        commit.require("quota", is_shown, "quota " + one.quota, "does not show its use");
    }
}

}  // namespace

void check_quota_records(const Commit& commit) {
    if (commit.entry.has_change_quota()) check_quota_write(commit);
    if (commit.entry.has_apply_plan() && !commit.after.tables().of<state::Quotas>().empty())
        check_shown_use(commit);
}

}  // namespace drover::sim
