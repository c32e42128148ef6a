// Adds a job, together with its summary, to a page of a job list.
#pragma once

#include "engine/state/query/job_stub.hpp"
#include "engine/state/query/listing.hpp"

namespace drover::state {

inline void add_to_list(schema::JobList& list, const StateView& view, const schema::Query& query,
                        const schema::Job& job) {
    copy_job(job, query, *list.add_jobs());
    schema::JobSummary& shown = *list.add_summaries();
    if (const JobSummaryPtr summary = view.job_summary(key_of(job))) shown = *summary;
}

}  // namespace drover::state
