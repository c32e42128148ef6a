// Reads of jobs and of their versions, summaries and submissions.
#include <algorithm>
#include <array>

#include "engine/state/apply/apply.hpp"
#include "engine/state/query/borrowed_row.hpp"
#include "engine/state/query/job_list.hpp"
#include "engine/state/query/listing.hpp"
#include "engine/state/query/read.hpp"

namespace drover::state {
namespace {

constexpr char noun[] = "job";

void list_jobs(const ReadContext& context) {
    JobListWriter out{context};
    context.response.set_next_token(list_of_jobs(
        context.view, context.namespace_, context.query,
        [&](const JobPtr& row) { return context.passes(row); },
        [&](const JobKey& key, const Jobs::Stored& row) { out.add(key, row); }));
}

constexpr Read job_read =
    read_one<Jobs, &Query::job, &schema::Response::mutable_job, noun>(Query::kJob);

void show_job(const ReadContext& context) {
    const auto* const job = context.view.tables().of<Jobs>().find(context.job(context.query.job()));
    if (job != nullptr && job->hash && context.query.has_known_rows()) {
        if (std::ranges::count(context.query.known_rows().hashes(), short_hash(*job)) != 0)
            return context.response.set_unchanged(true);
        context.response.mutable_rows()->add_hashes(short_hash(*job));
    }
    google::protobuf::Arena* const arena = context.response.GetArena();
    if (job == nullptr || arena == nullptr) return job_read.answer(context);
    context.response.unsafe_arena_set_allocated_job(borrowed(*arena, job->row));
}

void list_versions(const ReadContext& context) {
    auto& out = *context.response.mutable_jobs();
    for (const JobPtr& row : context.view.job_versions(context.job(context.query.job_versions()))) {
        *out.add_jobs() = *row;
    }
    std::reverse(out.mutable_jobs()->begin(), out.mutable_jobs()->end());
    if (!out.jobs().empty()) return;
    context.response.clear_body();
    refuse(context.response, Errc::not_found, "job versions not found");
}

JobSubmissions::Pointer submission_of(const StateView& view, const ReadRequest& question) {
    const auto& context = question.query.job_submission();
    const JobKey key = question.job(context.job_id());
    if (auto own = view.find<JobSubmissions>({key, context.version()})) return own;
    // Stopping a job creates a version without a submission, so fall back to the previous
    // version's.
    const JobPtr stopped = view.job_version(key, context.version());
    if (!stopped || !stopped->stop() || context.version() == 0) return nullptr;
    const JobPtr before = view.job_version(key, context.version() - 1);
    const auto source = view.find<JobSubmissions>({key, context.version() - 1});
    if (!before || !source) return nullptr;
    schema::Job expected = *before;
    expected.set_stop(true);
    if (!same_specification(expected, *stopped)) return nullptr;
    auto row = std::make_shared<schema::JobSubmission>(*source);
    row->set_version(stopped->version());
    row->set_job_modify_index(stopped->job_modify_index());
    return row;
}

constexpr std::array job_read_table{
    read_tables<Table::jobs, Table::job_summaries>(Query::kListJobs, list_jobs,
                                                   rows_of<schema::Job>),
    Read{Query::kJob, show_job, job_read.index, job_read.wakes},
    read_one<JobSummaries, &Query::job_summary, &schema::Response::mutable_job_summary, noun>(
        Query::kJobSummary),
    Read{Query::kJobVersions, list_versions,
         [](const StateView& view, const ReadRequest& question) {
             return of_rows(view, Table::jobs,
                            view.job_versions(question.job(question.query.job_versions())));
         },
         [](const ReadRequest& question) -> std::vector<WatchKey> {
             return {watch_row(Table::jobs, question.job(question.query.job_versions()))};
         }},
    Read{Query::kJobSubmission,
         [](const ReadContext& context) {
             const auto row = submission_of(context.view, context);
             if (!row) return refuse(context.response, Errc::not_found, "job source not found");
             *context.response.mutable_job_submission() = *row;
         },
         [](const StateView& view, const ReadRequest& question) -> IndexSource {
             const auto row = submission_of(view, question);
             if (row) return {row->job_modify_index()};
             return of_table(view, Table::job_submissions);
         },
         [](const ReadRequest& question) -> std::vector<WatchKey> {
             return {
                 watch_row(Table::jobs, question.job(question.query.job_submission().job_id()))};
         }},
};

}  // namespace

std::span<const Read> job_reads() { return job_read_table; }

}  // namespace drover::state
