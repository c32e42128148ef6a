// Adds jobs, together with their summaries, to a page of a job list.
#pragma once

#include "engine/state/query/borrowed_row.hpp"
#include "engine/state/query/job_stub.hpp"
#include "engine/state/query/listing.hpp"

namespace drover::state {

class JobListWriter {
public:
    JobListWriter(schema::JobList& list, const StateView& view, const schema::Query& query)
        : list_{list}, query_{query}, summaries_{view.tables().of<JobSummaries>()} {}

    void add(const schema::Job& job) {
        copy_job(job, query_, *list_.add_jobs());
        JobSummaryPtr summary = summary_of(job);
        if (google::protobuf::Arena* const arena = list_.GetArena(); arena != nullptr && summary) {
            list_.mutable_summaries()->UnsafeArenaAddAllocated(
                borrowed(*arena, std::move(summary)));
        } else {
            *list_.add_summaries() = summary ? *summary : schema::JobSummary::default_instance();
        }
    }

private:
    // Both tables have the same order, so the next summary is usually the right one.
    JobSummaryPtr summary_of(const schema::Job& job) {
        const auto is_found = [&] {
            return !at_.at_end() && at_.key().id == job.id() &&
                   at_.key().namespace_ == job.namespace_();
        };
        if (!at_.at_end()) at_.next();
        if (is_found()) return at_.row();
        at_ = summaries_.lower_bound(key_of(job));
        return is_found() ? at_.row().row : nullptr;
    }

    schema::JobList& list_;
    const schema::Query& query_;
    const TableOf<JobSummaries>& summaries_;
    TableOf<JobSummaries>::Cursor at_;
};

}  // namespace drover::state
