// The rows of jobs, which the overview shares with the views of jobs.
#pragma once

#include "engine/views/context.hpp"
#include "engine/views/diagnosis.hpp"
#include "engine/views/waits/wait.hpp"

namespace drover::views {

// Diagnoses jobs on behalf of one caller, and charges the work to its budget.
class JobReader {
public:
    explicit JobReader(Context& context);

    // The jobs that the caller may list, without the children of stored jobs.
    [[nodiscard]] std::vector<state::JobPtr> top_level_jobs();
    // Examines no nodes, so the causes of failed placements lack the free amounts.
    [[nodiscard]] Diagnosis quick_diagnosis(const state::JobPtr& job) {
        return diagnosis(job, Amounts::none);
    }
    [[nodiscard]] Diagnosis full_diagnosis(const state::JobPtr& job) {
        return diagnosis(job, amounts_);
    }
    // The waits of the selected jobs that the caller may read, the oldest first. An empty `job_id`
    // selects all jobs. `node` keeps the waits of work on that node, and those for that node.
    [[nodiscard]] std::vector<Wait> waits(const std::string& job_id, std::optional<Uuid> node);

    [[nodiscard]] schema::JobRow row(const schema::Job& job, const Diagnosis& diagnosis) const;

private:
    [[nodiscard]] Diagnosis diagnosis(const state::JobPtr& job, Amounts amounts);

    Context& context_;
    Amounts amounts_;
    QuotaShortages quotas_{context_.view};
};

// Adds the first few. The window of waits has all of them.
void add_oldest_waits(std::vector<Wait> waits, google::protobuf::RepeatedPtrField<Wait>& out);

}  // namespace drover::views
