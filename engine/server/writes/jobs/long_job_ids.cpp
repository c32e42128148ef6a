// Expands the prefix of a very long job ID to the full ID. See long_job_ids.hpp.
#include "engine/server/writes/jobs/long_job_ids.hpp"

#include "engine/jobspec/bounds.hpp"
#include "engine/schema/request.pb.h"
#include "engine/server/writes/draft.hpp"

namespace drover::server {
namespace {

// Returns the ID of the job that the request reads or stops, or "" for other requests.
const std::string& job_id_in(const schema::Request& request) {
    const schema::Query& query = request.query();
    for (const std::string* id :
         {&query.job(), &query.job_summary(), &query.job_versions(), &query.job_evaluations(),
          &query.job_latest_deployment(), &query.job_allocations().job_id(),
          &query.job_deployments().job_id()}) {
        if (!id->empty()) return *id;
    }
    return request.deregister_job().job_id();
}

}  // namespace

RequestPtr with_whole_job_id(const state::StateView& view, RequestPtr request) {
    const std::string& given = job_id_in(*request);
    if (given.size() <= jobspec::name_bytes_max) return request;
    const state::JobKey key{namespace_of(*request), given};
    state::JobPtr only;
    for (const state::JobPtr& job : view.jobs_from(key)) {
        if (job->namespace_() != key.namespace_ || !job->id().starts_with(given)) break;
        if (only || job->id() == given) return request;
        only = job;
    }
    if (!only) return request;
    auto completed = std::make_shared<schema::Request>(*request);
    // The cast is safe: the copy is not const, and a non-empty ID is not protobuf's shared default.
    const_cast<std::string&>(job_id_in(*completed)) = only->id();
    return completed;
}

}  // namespace drover::server
