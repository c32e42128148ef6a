// The rows of jobs, which the overview shares with the views of jobs.
#pragma once

#include "engine/views/context.hpp"
#include "engine/views/diagnosis.hpp"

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
    [[nodiscard]] schema::JobRow row(const schema::Job& job, const Diagnosis& diagnosis) const;

private:
    [[nodiscard]] Diagnosis diagnosis(const state::JobPtr& job, Amounts amounts);

    Context& context_;
    Amounts amounts_;
};

}  // namespace drover::views
