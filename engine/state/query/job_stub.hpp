// Job stubs for lists. A stub omits the task groups, which may take a megabyte.
#pragma once

namespace drover::schema {
class Job;
class Query;
}  // namespace drover::schema

namespace drover::state {

// Copies only the stub fields if the query sets job_stubs, and otherwise the whole job.
void copy_job(const schema::Job& job, const schema::Query& query, schema::Job& into);

}  // namespace drover::state
