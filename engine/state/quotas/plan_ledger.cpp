#include "engine/state/quotas/plan_ledger.hpp"

namespace drover::state {

PlanLedger::PlanLedger(const Tables& tables, const JobKey& job)
    : ledger_{tables, quota_of(tables, job.namespace_)} {
    if (ledger_.is_limited())
        booked_ = account_.emplace(tables, ledger_, job, JobAccount::Rows::all).total();
}

void PlanLedger::book() {
    ledger_.add(account_->total());
    ledger_.add(booked_, -1);
    booked_ = account_->total();
}

void PlanLedger::stop(const AllocationRow& row, bool is_lost) {
    if (row.server_terminal()) return;
    account_->stop(row, is_lost);
    book();
    ledger_.tolerate_use();
}

void PlanLedger::mark_unknown(const AllocationRow& row) {
    if (row.terminal()) return;
    AllocationRow unknown = row;
    unknown.client_status = ClientStatus::unknown;
    account_->put(unknown);
    book();
}

void PlanLedger::resize(const AllocationRow& row, const schema::Job& job, const Consumption& size) {
    account_->resize(row, job, size);
    book();
}

void PlanLedger::place(const NewAllocation& allocation, const AllocationRow* replaced) {
    if (replaced != nullptr) account_->stop(*replaced, false);
    account_->add(allocation);
    book();
}

std::optional<QuotaExcess> PlanLedger::excess_with(const NewAllocation& allocation,
                                                   const AllocationRow* replaced) {
    return ledger_.excess(account_->growth(allocation, replaced));
}

}  // namespace drover::state
