#include "sim/model/placement/overlap.hpp"

#include <algorithm>

namespace drover::sim::model {
namespace {

bool is_shared_volume(const schema::VolumeRequest& volume) {
    const std::string& mode = volume.access_mode();
    const bool has_many_users =
        volume.read_only() || mode.ends_with("reader-only") || mode.ends_with("multi-writer");
    const bool has_many_nodes = volume.type() != "csi" || mode.starts_with("multi-node");
    return has_many_users && has_many_nodes && !volume.sticky() && !volume.per_alloc();
}

}  // namespace

bool forbids_overlap(const schema::TaskGroup& group) {
    return !std::ranges::all_of(group.volumes(), is_shared_volume) ||
           group.ephemeral_disk().sticky() || group.ephemeral_disk().migrate() ||
           group.disconnect().stop_on_client_after() > 0 ||
           group.stop_after_client_disconnect() > 0 ||
           std::ranges::any_of(group.tasks(), &schema::Task::has_csi_plugin_config);
}

bool allows_overlap(const schema::TaskGroup& group, bool by_default) {
    return !forbids_overlap(group) &&
           (group.has_allow_overlap() ? group.allow_overlap() : by_default);
}

const schema::TaskGroup* listed_group(const google::protobuf::RepeatedPtrField<schema::Job>& jobs,
                                      const schema::Allocation& row) {
    for (const schema::Job& job : jobs) {
        if (job.id() == row.job_id() && job.namespace_() == row.namespace_() &&
            job.version() == row.job_version() && job.create_index() == row.job_create_index())
            return find_group(job, row.task_group());
    }
    return nullptr;
}

}  // namespace drover::sim::model
