#include "engine/state/query/job_stub.hpp"

#include "engine/schema/job.pb.h"
#include "engine/schema/request.pb.h"

namespace drover::state {

void copy_job(const schema::Job& job, const schema::Query& query, schema::Job& into) {
    if (!query.has_job_stubs()) {
        into = job;
        return;
    }
    into.set_namespace_(job.namespace_());
    into.set_id(job.id());
    into.set_name(job.name());
    into.set_type(job.type());
    into.set_priority(job.priority());
    *into.mutable_datacenters() = job.datacenters();
    into.set_node_pool(job.node_pool());
    if (job.has_multiregion()) *into.mutable_multiregion() = job.multiregion();
    // Lists show only whether a job is periodic or parameterized.
    if (job.has_periodic()) into.mutable_periodic();
    if (job.has_parameterized_job()) into.mutable_parameterized_job();
    into.set_dispatched(job.dispatched());
    if (query.job_stubs().meta()) *into.mutable_meta() = job.meta();
    into.set_stop(job.stop());
    into.set_parent_id(job.parent_id());
    into.set_status(job.status());
    into.set_status_description(job.status_description());
    into.set_version(job.version());
    into.set_submit_time(job.submit_time());
    into.set_create_index(job.create_index());
    into.set_modify_index(job.modify_index());
    into.set_job_modify_index(job.job_modify_index());
}

}  // namespace drover::state
