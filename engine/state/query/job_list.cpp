#include "engine/state/query/job_list.hpp"

#include <algorithm>

#include "engine/state/query/borrowed_row.hpp"
#include "engine/state/query/job_stub.hpp"

namespace drover::state {
namespace {

// Known rows keep their order. Behind a longer run of changed or removed ones, they are sent again.
constexpr int known_rows_searched = 64;

}  // namespace

JobListWriter::JobListWriter(const ReadContext& context)
    : context_{context}, list_{*context.response.mutable_jobs()} {}

void JobListWriter::add(const JobKey& key, const Jobs::Stored& job) {
    const JobSummaries::Stored* const summary = summary_of(key);
    if (context_.query.has_known_rows()) {
        // The hash covers the whole job, and would let a caller who may only list it test guesses.
        const bool has_hash = summary != nullptr && summary->hash && job.hash &&
                              context_.acl_filter.may_read_jobs(key.namespace_);
        if (add_hash(has_hash ? short_hash(job) + short_hash(*summary) : 0)) return;
    }
    copy_job(*job, context_.query, *list_.add_jobs());
    if (summary == nullptr) {
        list_.add_summaries();
    } else if (google::protobuf::Arena* const arena = list_.GetArena()) {
        list_.mutable_summaries()->UnsafeArenaAddAllocated(borrowed(*arena, summary->row));
    } else {
        *list_.add_summaries() = **summary;
    }
}

bool JobListWriter::add_hash(std::uint64_t hash) {
    const auto& known = context_.query.known_rows().hashes();
    const auto end = known.begin() + std::min(known.size(), next_known_ + known_rows_searched);
    const auto found = hash == 0 ? end : std::find(known.begin() + next_known_, end, hash);
    if (found != end) next_known_ = static_cast<int>(found - known.begin()) + 1;
    schema::RowHashes& rows = *context_.response.mutable_rows();
    rows.add_hashes(hash);
    rows.add_known_positions(found != end ? static_cast<std::uint32_t>(next_known_) : 0);
    return found != end;
}

// Both tables have the same order, so the next summary is usually the right one.
const JobSummaries::Stored* JobListWriter::summary_of(const JobKey& key) {
    const auto is_found = [&] { return !summary_.at_end() && summary_.key() == key; };
    if (!summary_.at_end()) summary_.next();
    if (is_found()) return &summary_.row();
    summary_ = context_.view.tables().of<JobSummaries>().lower_bound(key);
    return is_found() ? &summary_.row() : nullptr;
}

}  // namespace drover::state
