#include "engine/migration/adoption.hpp"

#include <algorithm>

#include "engine/client/task/task_events.hpp"
#include "engine/schema/objects/statuses.hpp"
#include "engine/schema/pairs.hpp"

namespace drover::migration {
namespace {

using TaskRecord = schema::ClientTaskRecord;

// A task that has ended, or is in its restart delay, keeps its handle, so that the agent removes
// what is left of it. Any other that is pending may have been started just before Nomad stopped.
TaskRecord task_record(const schema::TaskState& task, const Adoption::Process& process) {
    TaskRecord record;
    if (!process.handle.driver.empty()) {
        record.set_stage(TaskRecord::STARTED);
        record.set_attempt(1);
        record.set_handle_attempt(1);
        record.set_driver(process.handle.driver);
        record.set_handle(process.handle.opaque);
        record.set_is_adopted(process.is_foreign);
        if (!process.network.address().empty()) *record.mutable_network() = process.network;
    }
    if (status_of(task) == schema::TaskStatus::dead) record.set_stage(TaskRecord::ENDED);
    if (client::events::restart_time(task)) record.set_stage(TaskRecord::IDLE);
    return record;
}

}  // namespace

Adoption::Adoption(const Uuid& node, WallTime now, Jobs& jobs) : jobs_{jobs} {
    agent_.set_format(client::records::format);
    agent_.set_node_id(node.raw());
    agent_.set_last_contact_ns(now.value());
    agent_.set_state_replaced(true);  // an allocation that the snapshot lacks keeps its files
}

void Adoption::add(schema::Allocation allocation, const state::JobPtr& job,
                   const FindProcess& find) {
    namespace records = client::records;
    const Uuid id = state::to_uuid(allocation.id());
    client::SharedJobPtr& shared = jobs_[job.get()];
    if (!shared) shared = std::make_shared<const client::SharedJob>(*job);
    records_[records::job_key(shared->name())] = shared->bytes();
    records_[records::job_name_key(id)] = std::make_shared<const std::string>(shared->name());
    for (const schema::TaskState& task : allocation.task_states())
        records_[records::task_key(id, task.task())] =
            records::with_state(task, task_record(task, find(task))).bytes;
    allocation.clear_task_states();
    schema::ClientAllocationRecord record;
    record.set_directory_built(true);
    if (allocation.deployment_status().has_healthy()) {
        *record.mutable_deployment_status() = allocation.deployment_status();
        record.set_deployment_id(allocation.deployment_id());
    }
    records_[records::allocation_key(id)] = records::with_allocation(allocation, record).bytes;
}

void Adoption::add_mount(const Uuid& allocation, const NomadCsiMount& mount,
                         const std::string& staging_path) {
    auto& mounts = *agent_.mutable_csi_mounts();
    const auto known =
        std::ranges::find(mounts, mount.binding.volume_id(), &schema::CsiMountRecord::volume_uid);
    schema::CsiMountRecord& record = known != mounts.end() ? *known : *mounts.Add();
    record.set_volume_uid(mount.binding.volume_id());
    record.set_plugin_id(mount.binding.csi().plugin_id());
    record.set_external_id(mount.external_id);
    record.add_allocations(allocation.raw());
    record.set_staging_path(staging_path);
    schema::add_pair(*record.mutable_target_paths(), allocation.text(), mount.binding.host_path());
}

std::map<std::string, client::StoredBytes> Adoption::finish() {
    records_[client::records::agent_key()] =
        std::make_shared<const std::string>(agent_.SerializeAsString());
    return std::move(records_);
}

}  // namespace drover::migration
