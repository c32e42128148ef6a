// Adds jobs, together with their summaries, to a page of a job list.
#pragma once

#include "engine/state/query/read.hpp"

namespace drover::state {

// Returns a row's hash for schema::RowHashes.
template <class Message>
[[nodiscard]] std::uint64_t short_hash(const HashedRow<Message>& row) {
    return row.hash ? row.hash->low : 0;
}

class JobListWriter {
public:
    explicit JobListWriter(const ReadContext& context);

    // The job must be a row of the context's view.
    void add(const JobKey& key, const Jobs::Stored& job);

private:
    [[nodiscard]] const JobSummaries::Stored* summary_of(const JobKey& key);
    // Adds a row's hash to the response, and returns whether the asker holds the row.
    [[nodiscard]] bool add_hash(std::uint64_t hash);

    const ReadContext& context_;
    schema::JobList& list_;
    TableOf<JobSummaries>::Cursor summary_;
    int next_known_{};  // a position in Query.known_rows
};

}  // namespace drover::state
