#include "engine/views/waits/quota_shortage.hpp"

#include <algorithm>
#include <set>

#include "engine/scheduler/feasible/group_shape.hpp"
#include "engine/scheduler/feasible/names.hpp"
#include "engine/schema/objects/statuses.hpp"
#include "engine/state/quotas/job_account.hpp"
#include "engine/state/quotas/quota_jobs.hpp"
#include "engine/state/rows.hpp"
#include "engine/state/rules/group_index.hpp"
#include "engine/state/rules/scheduler_configuration.hpp"
#include "engine/views/waits/remedies.hpp"

namespace drover::views {
namespace {

using state::Shares;

Shares larger_shares(Shares one, const Shares& other) {
    std::ranges::transform(one, other, one.begin(), std::ranges::max);
    return one;
}

// Cores and devices depend on the node, so this is the most that any ready node would give.
state::Consumption largest_size(const state::StateView& view, const state::JobPtr& job,
                                const schema::TaskGroup& group) {
    scheduler::PlanInputs inputs;
    inputs.cores = true;
    inputs.memory_oversubscription =
        state::effective_scheduler_configuration(view, job->node_pool())
            .memory_oversubscription_enabled();
    const scheduler::GroupShape shape = scheduler::shape_of(job, group, inputs);
    state::Consumption most = state::consumption_of(job, group.name(), shape.resources);
    if (!shape.asks_units()) return most;
    std::set<std::uint64_t> classes;
    for (const state::NodeFacts& facts : view.node_facts().all()) {
        if (!facts.ready || (facts.class_key != 0 && !classes.insert(facts.class_key).second) ||
            !scheduler::in_reach(*job, *facts.node) ||
            !scheduler::class_objection(shape, *facts.node).empty())
            continue;
        const auto offer =
            scheduler::NodeUnits{*facts.node}.offer(shape.units, facts.capacity.cpu_mhz);
        if (!offer) continue;
        schema::AllocatedResources resources = shape.resources;
        scheduler::give_units(resources, shape.units, *offer);
        const state::Consumption size = state::consumption_of(job, group.name(), resources);
        std::ranges::transform(most.amounts, size.amounts, most.amounts.begin(), std::ranges::max);
        for (const auto& [name, count] : size.devices)
            most.devices[name] = std::max(most.devices[name], count);
    }
    return most;
}

// What the missing allocations of one group add to the use of their quota.
class GroupNeed {
public:
    GroupNeed(const state::StateView& view, const state::QuotaLedger& ledger, QuotaJobRows& rows,
              const schema::TaskGroup& group, std::int64_t missing)
        : view_{view},
          ledger_{ledger},
          account_{rows.account},
          job_{rows.job},
          group_{group},
          left_{missing} {
        for (const state::AllocationPtr& row : rows.holders[group.name()]) {
            nodes_.insert(row->node_id);
            if (row->job->job_modify_index() != job_->job_modify_index())
                outdated_.push_back(ledger.shares_of(*row));
        }
        add_steps();
    }

    // The growth of each missing allocation, in the order of their placement.
    [[nodiscard]] const std::vector<Shares>& steps() const { return steps_; }
    // The highest growth until the group has all its allocations in the current version.
    [[nodiscard]] const Shares& peak() const { return peak_; }

private:
    void add_steps() {
        const bool has_canaries = awaits_canaries();
        if (has_canaries) add_step(each_, left_);
        Shares end(each_.size());
        for (const Shares& vacancy : vacancies()) {
            if (left_ == 0 && !has_canaries) break;
            state::add_shares(end, vacancy);
            add_step(vacancy, 1);
        }
        // The last old allocations still run when the last new ones start beside them.
        const bool starts_first =
            group_.update().max_surge() > 0 ||
            !state::starts_after_predecessors(view_.tables(), group_, state::InstanceRole::holder);
        const std::int64_t beside = starts_first ? left_ : 0;
        if (starts_first || outdated_.empty()) add_step(each_, left_);
        Shares largest_old(each_.size());
        for (const Shares& old : outdated_) {
            largest_old = larger_shares(std::move(largest_old), old);
            Shares growth = larger_shares(each_, old);
            state::add_shares(growth, old, -1);
            state::add_shares(end, growth);
            add_step(growth, 1);
        }
        std::ranges::transform(largest_old, each_, largest_old.begin(), std::ranges::min);
        state::add_shares(end, largest_old, beside);
        peak_ = larger_shares(std::move(peak_), end);
    }

    void add_step(const Shares& growth, std::int64_t times) {
        for (; times > 0 && left_ > 0; --times, --left_)
            state::add_shares(peak_, steps_.emplace_back(growth));
    }

    [[nodiscard]] bool awaits_canaries() const {
        if (group_.update().canary() <= 0 || outdated_.empty() ||
            type_of(*job_) != schema::JobType::service)
            return false;
        const state::DeploymentPtr latest = view_.latest_deployment(state::key_of(*job_));
        if (!latest || latest->job_version() != job_->version()) return false;
        const auto* const progress = state::row_of_group(latest->task_groups(), group_.name());
        return progress != nullptr && progress->desired_canaries() > 0 && !progress->promoted();
    }

    // The largest come first, because a vacancy that keeps its room does not wait for the quota.
    [[nodiscard]] std::vector<Shares> vacancies() const {
        std::vector<Shares> growths;
        if (runs_on_every_node(*job_)) {
            for (const state::NodeFacts& facts : view_.node_facts().all()) {
                if (facts.ready && !nodes_.contains(state::to_uuid(facts.node->id())) &&
                    scheduler::in_reach(*job_, *facts.node))
                    growths.push_back(each_);
            }
            return growths;
        }
        for (std::uint64_t index = 0; std::cmp_less(index, group_.count()); ++index) {
            const std::string name = scheduler::allocation_name(job_->id(), group_.name(), index);
            if (!account_.is_vacant(name)) continue;
            const Shares growth = account_.growth(
                {job_, group_, name, {}, state::InstanceRole::holder, size_}, nullptr);
            growths.push_back(larger_shares(Shares(growth.size()), growth));
        }
        std::ranges::sort(growths, std::greater{});
        return growths;
    }

    const state::StateView& view_;
    const state::QuotaLedger& ledger_;
    state::JobAccount& account_;
    const state::JobPtr& job_;
    const schema::TaskGroup& group_;
    const state::Consumption size_ = largest_size(view_, job_, group_);
    const Shares each_ = ledger_.shares_of(job_->node_pool(), size_);
    std::int64_t left_;  // missing allocations without a step
    std::set<Uuid> nodes_;
    std::vector<Shares> outdated_, steps_;
    Shares peak_ = Shares(each_.size());
};

std::optional<std::string> quota_wait_text(const state::QuotaLedger& ledger,
                                           const GroupNeed& need) {
    Shares sum(ledger.limits().size());
    for (const Shares& step : need.steps()) {
        state::add_shares(sum, step);
        if (const auto excess = ledger.excess(sum))
            return "waits for the quota " + ledger.name() + ": " + excess->text;
    }
    return std::nullopt;
}

Shares need_of_job(const state::StateView& view, const state::QuotaLedger& ledger,
                   const state::JobKey& key) {
    Shares sum(ledger.limits().size());
    const state::JobPtr job = view.job(key);
    const state::JobSummaryPtr summary = view.job_summary(key);
    if (!job || !summary) return sum;
    QuotaJobRows rows{view, ledger, job};
    for (const auto& counts : summary->summary()) {
        const schema::TaskGroup* const group = state::indexed_group(job, counts.group());
        if (group == nullptr || counts.queued() <= 0) continue;
        state::add_shares(sum, GroupNeed{view, ledger, rows, *group, counts.queued()}.peak());
    }
    // The jobs behind one with unlimited memory need not have that limit removed.
    for (std::size_t i = 0; i < sum.size(); ++i) {
        if (ledger.limits()[i].is_unlimited(sum[i])) sum[i] = 0;
    }
    return sum;
}

std::string raising_command(const state::QuotaLedger& ledger, const Shares& own,
                            const Shares& all) {
    std::map<std::string, std::string> settings;  // by node pool
    for (std::size_t i = 0; i < own.size(); ++i) {
        const state::QuotaLedger::Limit& limit = ledger.limits()[i];
        const std::int64_t total = limit.used + all[i];
        if (own[i] <= 0 || total <= limit.most) continue;
        const std::string name = limit.device.empty() ? limit.name.substr(0, limit.name.find(' '))
                                                      : "device/" + limit.device;
        const std::int64_t value = limit.is_unlimited(total) ? 0 : total;
        settings[limit.pool] += " " + shell_word(name + "=" + std::to_string(value));
    }
    std::string command;
    for (const auto& [pool, values] : settings) {
        command += command.empty() ? "drover quota set " : " && drover quota set ";
        command += (pool.empty() ? "" : "-node-pool " + pool + " ") + ledger.name() + values;
    }
    return command;
}

}  // namespace

QuotaJobRows::QuotaJobRows(const state::StateView& view, const state::QuotaLedger& ledger,
                           state::JobPtr its_job)
    : job{std::move(its_job)},
      account{view.tables(), ledger, state::key_of(*job), state::JobAccount::Rows::all} {
    for (const state::AllocationPtr& row : view.allocations_of(state::key_of(*job))) {
        if (!row->terminal() && state::role_of(*row) == state::InstanceRole::holder)
            holders[row->body.task_group()].push_back(row);
    }
}

QuotaJobRows& QuotaShortages::rows_of(const state::JobPtr& job) {
    if (!last_job_ || last_job_->job != job) last_job_.emplace(view_, ledger_of(*job), job);
    return *last_job_;
}

const state::QuotaLedger& QuotaShortages::ledger_of(const schema::Job& job) {
    const schema::QuotaSpec* const quota = state::quota_of(view_.tables(), job.namespace_());
    return ledgers_.try_emplace(quota != nullptr ? quota->name() : "", view_.tables(), quota)
        .first->second;
}

const QuotaShortages::Queue& QuotaShortages::queue_of(const state::QuotaLedger& ledger) {
    const auto [found, is_new] = queues_.try_emplace(ledger.name());
    if (!is_new) return found->second;
    Shares sum(ledger.limits().size());
    for (const state::EvaluationPtr& blocked : state::quota_queue(view_, ledger.name())) {
        const state::JobKey key{blocked->namespace_(), blocked->job_id()};
        state::add_shares(sum, need_of_job(view_, ledger, key));
        found->second.through[key] = found->second.by_priority[blocked->priority()] = sum;
    }
    return found->second;
}

std::optional<std::string> QuotaShortages::text_of(const state::JobPtr& job,
                                                   const schema::TaskGroup& group,
                                                   std::int64_t missing) {
    const state::QuotaLedger& ledger = ledger_of(*job);
    if (!ledger.is_limited()) return std::nullopt;
    return quota_wait_text(ledger, GroupNeed{view_, ledger, rows_of(job), group, missing});
}

std::optional<QuotaShortage> QuotaShortages::of(const state::JobPtr& job,
                                                const schema::TaskGroup& group,
                                                std::int64_t missing) {
    const state::QuotaLedger& ledger = ledger_of(*job);
    if (!ledger.is_limited()) return std::nullopt;
    const GroupNeed need{view_, ledger, rows_of(job), group, missing};
    auto text = quota_wait_text(ledger, need);
    if (!text) return std::nullopt;
    const Queue& queue = queue_of(ledger);
    Shares all = need.peak();
    if (const auto own = queue.through.find(state::key_of(*job)); own != queue.through.end()) {
        all = larger_shares(std::move(all), own->second);
    } else if (const auto ahead = queue.by_priority.lower_bound(job->priority());
               ahead != queue.by_priority.end()) {
        state::add_shares(all, ahead->second);
    }
    return QuotaShortage{std::move(*text), raising_command(ledger, need.peak(), all)};
}

std::optional<QuotaShortage> quota_shortage(const state::StateView& view, const state::JobPtr& job,
                                            const schema::TaskGroup& group, std::int64_t missing) {
    return QuotaShortages{view}.of(job, group, missing);
}

}  // namespace drover::views
