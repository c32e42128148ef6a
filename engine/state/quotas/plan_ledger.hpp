// Follows the use of a quota through the changes of one plan. The scheduler and the leader's check
// both use it, because a plan that the leader refuses on the same state would be repeated for ever.
#pragma once

#include <optional>

#include "engine/state/quotas/job_account.hpp"

namespace drover::state {

class PlanLedger {
public:
    // The tables must outlive the ledger.
    PlanLedger(const Tables& tables, const JobKey& job);

    [[nodiscard]] const std::string& name() const { return ledger_.name(); }
    // If this is false, no other function may be called.
    [[nodiscard]] bool is_limited() const { return account_.has_value(); }

    // No quota refuses these two. They must come before the changes that it may refuse.
    void stop(const AllocationRow& row, bool is_lost);
    void mark_unknown(const AllocationRow& row);

    void resize(const AllocationRow& row, const schema::Job& job, const Consumption& size);
    // `replaced` is stopped for the new allocation, and may be null.
    void place(const NewAllocation& allocation, const AllocationRow* replaced);
    [[nodiscard]] std::optional<QuotaExcess> excess_with(const NewAllocation& allocation,
                                                         const AllocationRow* replaced);
    [[nodiscard]] std::optional<QuotaExcess> excess() const { return ledger_.excess(); }

private:
    void book();

    QuotaLedger ledger_;
    std::optional<JobAccount> account_;
    Shares booked_;  // the account's total that the ledger has
};

}  // namespace drover::state
