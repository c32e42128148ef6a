// Explains with current numbers why a group waits for its quota, and which command ends the wait.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "engine/state/quotas/job_account.hpp"
#include "engine/state/view.hpp"

namespace drover::views {

struct QuotaShortage {
    std::string text;  // as in "waits for the quota q: memory exhausted (900 needed > 700 limit)"
    // It raises every limit so far that the group can finish its rollout, after the jobs ahead of
    // it have got their room. Limits in several node pools need commands that are joined by "&&".
    std::string command;
};

// Returns nothing if the quota has room for the group's `missing` allocations.
[[nodiscard]] std::optional<QuotaShortage> quota_shortage(const state::StateView& view,
                                                          const state::JobPtr& job,
                                                          const schema::TaskGroup& group,
                                                          std::int64_t missing);

// The rows of one job, read once for all its groups.
struct QuotaJobRows {
    QuotaJobRows(const state::StateView& view, const state::QuotaLedger& ledger,
                 state::JobPtr its_job);

    state::JobPtr job;
    state::JobAccount account;
    std::map<std::string_view, std::vector<state::AllocationPtr>> holders;  // live, by group
};

// The command needs the quota's whole queue. This class reads it once for any number of jobs.
class QuotaShortages {
public:
    // The view must outlive this object.
    explicit QuotaShortages(const state::StateView& view) : view_{view} {}

    [[nodiscard]] std::optional<QuotaShortage> of(const state::JobPtr& job,
                                                  const schema::TaskGroup& group,
                                                  std::int64_t missing);
    // Returns only the text, which needs no queue.
    [[nodiscard]] std::optional<std::string> text_of(const state::JobPtr& job,
                                                     const schema::TaskGroup& group,
                                                     std::int64_t missing);

private:
    struct Queue {
        std::map<state::JobKey, state::Shares> through;     // the needs of a job and of those ahead
        std::map<std::int32_t, state::Shares> by_priority;  // likewise, for the last job of each
    };
    [[nodiscard]] const state::QuotaLedger& ledger_of(const schema::Job& job);
    [[nodiscard]] QuotaJobRows& rows_of(const state::JobPtr& job);
    [[nodiscard]] const Queue& queue_of(const state::QuotaLedger& ledger);

    const state::StateView& view_;
    std::map<std::string, state::QuotaLedger> ledgers_;  // by quota
    std::map<std::string, Queue> queues_;
    std::optional<QuotaJobRows> last_job_;
};

}  // namespace drover::views
