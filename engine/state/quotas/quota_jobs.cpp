#include "engine/state/quotas/quota_jobs.hpp"

#include <algorithm>
#include <set>

#include "engine/schema/objects/statuses.hpp"
#include "engine/state/quotas/job_account.hpp"
#include "engine/state/rows.hpp"

namespace drover::state {
namespace {

std::int64_t queued_count(const StateView& view, const JobKey& key) {
    const JobSummaryPtr summary = view.job_summary(key);
    if (!summary) return 0;
    std::int64_t count = 0;
    for (const auto& group : summary->summary()) count += group.queued();
    return count;
}

schema::QuotaJob quota_job(const StateView& view, const JobKey& key) {
    schema::QuotaJob row;
    row.set_namespace_(key.namespace_);
    row.set_job_id(key.id);
    if (const JobPtr job = view.job(key)) row.set_priority(job->priority());
    return row;
}

void add_amount(schema::QuotaJob& row, const QuotaLedger::Limit& limit, std::int64_t amount) {
    if (amount <= 0) return;
    schema::QuotaJob::Amount& added = *row.add_amounts();
    added.set_name(limit.name);
    added.set_unit(limit.unit());
    added.set_amount(limit.shown(amount));
}

struct QuotaUser {
    JobKey key;
    Shares use;
    double weight{};  // its largest part of a limit
};

void add_users(std::vector<QuotaUser>& users, const StateView& view, const QuotaLedger& ledger,
               const std::string& namespace_) {
    const Derived& derived = view.tables().derived;
    auto at = derived.jobs_in_use.lower_bound({namespace_, ""});
    for (; !at.at_end() && at.key().namespace_ == namespace_; at.next()) {
        const JobKey& key = at.key();
        if (at.row().live == 0 && owned(derived.unsettled_by_job, key).empty()) continue;
        const JobAccount account{view.tables(), ledger, key, JobAccount::Rows::unsettled};
        QuotaUser user{key, account.total()};
        add_shares(user.use, account.live_sum(), -1);
        for (const AllocationPtr& row : view.allocations_of(key)) {
            if (!row->terminal()) add_shares(user.use, ledger.shares_of(*row));
        }
        for (std::size_t i = 0; i < user.use.size(); ++i) {
            const auto most = std::max<std::int64_t>(ledger.limits()[i].most, 1);
            user.weight =
                std::max(user.weight, static_cast<double>(user.use[i]) / static_cast<double>(most));
        }
        if (user.weight > 0) users.push_back(std::move(user));
    }
}

}  // namespace

std::vector<EvaluationPtr> quota_queue(const StateView& view, const std::string& quota) {
    std::vector<EvaluationPtr> queue;
    for (const std::string& name : namespaces_with(view.tables(), quota)) {
        for (const EvaluationPtr& one :
             view.tables().derived.waiting_by_job.from({{name, ""}, Uuid{}})) {
            if (one->namespace_() != name) break;
            if (status_of(*one) == schema::EvaluationStatus::blocked && !one->quota_needs().empty())
                queue.push_back(one);
        }
    }
    std::ranges::stable_sort(queue, {}, [](const EvaluationPtr& one) {
        return std::pair{-one->priority(), one->create_index()};
    });
    // A system job waits once for each node. An evaluation stays blocked after another one has
    // placed its work.
    std::set<JobKey> seen;
    std::erase_if(queue, [&](const EvaluationPtr& one) {
        const JobKey key{one->namespace_(), one->job_id()};
        return !seen.insert(key).second || queued_count(view, key) == 0;
    });
    return queue;
}

QuotaJobs quota_jobs(const StateView& view, const schema::QuotaSpec& quota,
                     const std::function<bool(const schema::QuotaJob&)>& is_visible) {
    QuotaJobs lists;
    const QuotaLedger ledger{view.tables(), &quota};
    if (!ledger.is_limited()) return lists;
    const auto is_full = [](const auto& list) {
        return std::cmp_equal(list.size(), quota_jobs_max);
    };
    std::vector<QuotaUser> users;
    for (const std::string& name : namespaces_with(view.tables(), quota.name()))
        add_users(users, view, ledger, name);
    std::ranges::stable_sort(users, std::greater{}, &QuotaUser::weight);
    for (const QuotaUser& user : users) {
        if (is_full(lists.users)) break;
        schema::QuotaJob row = quota_job(view, user.key);
        if (!is_visible(row)) continue;
        row.set_allocations(
            static_cast<std::int64_t>(view.tables().derived.jobs_in_use.find(user.key)->live));
        for (std::size_t i = 0; i < user.use.size(); ++i)
            add_amount(row, ledger.limits()[i], user.use[i]);
        *lists.users.Add() = std::move(row);
    }
    for (const EvaluationPtr& blocked : quota_queue(view, quota.name())) {
        if (is_full(lists.waiters)) break;
        const JobKey key{blocked->namespace_(), blocked->job_id()};
        schema::QuotaJob row = quota_job(view, key);
        if (!is_visible(row)) continue;
        row.set_allocations(queued_count(view, key));
        for (const schema::IntPair& need : blocked->quota_needs()) {
            const auto limit =
                std::ranges::find(ledger.limits(), need.key(), &QuotaLedger::Limit::name);
            if (limit != ledger.limits().end()) add_amount(row, *limit, need.value());
        }
        *lists.waiters.Add() = std::move(row);
    }
    return lists;
}

}  // namespace drover::state
