// Drafts the entries for requests about dynamic host volumes. See draft.hpp.
#include <algorithm>
#include <set>

#include "engine/base/quoted.hpp"
#include "engine/control/watchers/node_changes.hpp"
#include "engine/jobspec/host_volume.hpp"
#include "engine/scheduler/placement/volume_placement.hpp"
#include "engine/schema/objects/csi_rules.hpp"
#include "engine/schema/objects/host_volumes.hpp"
#include "engine/schema/objects/statuses.hpp"
#include "engine/server/writes/writes.hpp"
#include "engine/state/rules/host_volumes.hpp"

namespace drover::server {
namespace {

// The caller's permission covers only the request's namespace.
template <class Kind>
typename Kind::Pointer find_in_namespace(const DraftContext& context, const std::string& id) {
    auto row = context.view.find<Kind>(state::to_uuid(id));
    return row && row->namespace_() == namespace_of(context.request) ? row : nullptr;
}

// Fills in the fields that cannot change, and refuses other values for them.
Result<void> keep_fixed_fields(schema::HostVolume& volume, const schema::HostVolume& stored) {
    const auto refuse = [&](const std::string& why) {
        return fail(Errc::invalid_argument,
                    "cannot update volume " + drover::quoted(stored.name()) + ": " + why);
    };
    if (volume.is_registered() != stored.is_registered())
        return refuse(stored.is_registered() ? "it was registered; use `volume register`"
                                             : "a plugin created it; use `volume create`");
    if (volume.node_pool() == "all") volume.clear_node_pool();
    for (const char* const name : {"name", "plugin_id", "node_id", "node_pool", "host_path"}) {
        const auto* const field = schema::HostVolume::descriptor()->FindFieldByName(name);
        const auto& access = *schema::HostVolume::GetReflection();
        const std::string given = access.GetString(volume, field),
                          kept = access.GetString(stored, field);
        if (!given.empty() && given != kept)
            return refuse(name + std::string{" cannot change; create another volume"});
        access.SetString(&volume, field, kept);
    }
    if (!volume.is_registered()) volume.set_capacity_bytes(stored.capacity_bytes());
    return {};
}

Result<void> complete_volume(const DraftContext& context, schema::HostVolume& volume) {
    volume.set_namespace_(namespace_of(context.request));
    volume.set_is_registered(context.request.has_register_host_volume());
    if (!volume.id().empty()) {
        const auto stored = find_in_namespace<state::HostVolumes>(context, volume.id());
        if (!stored) return state::no_such_volume();
        if (auto kept = keep_fixed_fields(volume, *stored); !kept) return kept;
    } else if (!volume.is_registered()) {
        if (!volume.host_path().empty() || volume.capacity_bytes() != 0)
            return fail(
                Errc::invalid_argument,
                "the plugin chooses host_path and capacity; remove them, or use `volume register`");
    }
    jobspec::canonicalise_volume(volume);
    return jobspec::validate_volume(volume);
}

void warn_of_csi_options(const schema::Job& job, std::vector<std::string>& warnings) {
    std::set<std::string> found;
    for (const schema::TaskGroup& group : job.task_groups()) {
        for (const schema::VolumeRequest& one : group.volumes()) {
            if (one.has_mount_options() &&
                (one.type() != "csi" || one.attachment_mode() == "block-device"))
                found.insert(
                    "mount_options have no effect, except on a CSI volume with a file system");
            if (one.type() != "csi") continue;
            if (one.sticky()) found.insert("sticky has no effect on a CSI volume");
            schema::CsiUsage usage;
            usage.set_access_mode(one.access_mode());
            usage.set_writes(!one.read_only());
            const bool runs_several = group.count() > 1 || group.update().canary() > 0 ||
                                      type_of(job) == schema::JobType::system;
            if (runs_several && !one.per_alloc() && schema::conflict(usage, usage, true))
                found.insert(
                    "the access_mode of a CSI volume does not let all allocations of its group run "
                    "at once, so some may wait for their claim");
        }
    }
    warnings.insert(warnings.end(), found.begin(), found.end());
}

Result<Draft> draft_put_host_volume(const DraftContext& context) {
    const schema::Request& request = context.request;
    schema::HostVolume volume = request.has_register_host_volume() ? request.register_host_volume()
                                                                   : request.create_host_volume();
    if (auto complete = complete_volume(context, volume); !complete)
        return tl::unexpected{complete.error()};
    auto entry = entry_for(context);
    schema::HostVolumeChange& change = *entry->mutable_change_host_volume();
    change.set_operation_id(context.mint.uuid().raw());
    if (volume.id().empty()) {
        volume.set_id(context.mint.uuid().raw());
        const auto nodes = scheduler::nodes_for_volume(context.view, volume);
        if (!nodes) return tl::unexpected{nodes.error()};
        change.mutable_candidates()->Add(nodes->begin(), nodes->end());
        *change.mutable_create() = std::move(volume);
    } else {
        *change.mutable_update() = std::move(volume);
    }
    return Draft{sealed(std::move(entry))};
}

Result<Draft> draft_delete_host_volume(const DraftContext& context) {
    const schema::HostVolumeDeletion& deletion = context.request.delete_host_volume();
    if (!find_in_namespace<state::HostVolumes>(context, deletion.volume_id()))
        return state::no_such_volume();
    auto entry = entry_for(context);
    *entry->mutable_change_host_volume()->mutable_remove() = deletion;
    entry->mutable_change_host_volume()->set_operation_id(context.mint.uuid().raw());
    return Draft{sealed(std::move(entry))};
}

Result<Draft> draft_delete_volume_claim(const DraftContext& context) {
    const std::string& id = context.request.delete_volume_claim();
    if (!find_in_namespace<state::VolumeClaims>(context, id))
        return fail(Errc::not_found, "task group volume claim not found");
    auto entry = entry_for(context);
    entry->mutable_change_host_volume()->set_remove_claim(id);
    return Draft{sealed(std::move(entry))};
}

Result<Draft> draft_report_host_volumes(const DraftContext& context) {
    const schema::HostVolumeReports& reports = context.request.report_host_volumes();
    auto entry = entry_for(context);
    schema::HostVolumeChange& change = *entry->mutable_change_host_volume();
    *change.mutable_report() = reports;
    const state::NodePtr node = context.view.node(state::to_uuid(reports.node_id()));
    if (!node || std::ranges::none_of(reports.reports(), &schema::HostVolumeReport::is_ready))
        return Draft{sealed(std::move(entry))};
    const auto has_volume = [](const schema::TaskGroup& one) { return !one.volumes().empty(); };
    for (auto& one : control::system_job_evaluations(context.view, *node, context.mint, has_volume))
        *change.add_evaluations() = std::move(one);
    return Draft{sealed(std::move(entry))};
}

void fill_host_volume_response(const AppliedWrite& written) {
    const schema::HostVolumeChange& change = written.entry.change_host_volume();
    const std::string& put_id = (change.has_create() ? change.create() : change.update()).id();
    const Uuid id = state::to_uuid(change.has_remove() ? change.remove().volume_id() : put_id);
    auto& out = *written.response.mutable_host_volumes();
    if (const auto volume = written.after.find<state::HostVolumes>(id))
        *out.add_volumes() = *volume;
}

}  // namespace

void warn_of_volume_options(const state::StateView& view, const schema::Job& job,
                            std::vector<std::string>& warnings) {
    warn_of_csi_options(job, warnings);
    std::string static_source, driver;  // the last of each, which bounds the warnings
    for (const schema::TaskGroup& group : job.task_groups()) {
        for (const schema::VolumeRequest& one : group.volumes()) {
            const state::JobKey source{job.namespace_(),
                                       one.source() + (one.per_alloc() ? "[0]" : "")};
            const bool has_modes = !one.access_mode().empty() || !one.attachment_mode().empty();
            if (one.type() == "host" && has_modes &&
                state::volumes_named(view.tables(), source).empty())
                static_source = source.id;
        }
        for (const schema::Task& task : group.tasks()) {
            const auto has_label = [](const auto& mount) { return !mount.selinux_label().empty(); };
            if (task.driver() != "docker" && task.driver() != "podman" &&
                std::ranges::any_of(task.volume_mounts(), has_label))
                driver = task.driver();
        }
    }
    if (!static_source.empty())
        warnings.push_back(
            "access_mode and attachment_mode apply only to dynamic host volumes, and none has the "
            "name " +
            drover::quoted(static_source) + " yet");
    if (!driver.empty())
        warnings.push_back("selinux_label has no effect with the driver " + drover::quoted(driver));
}

std::span<const Write> host_volume_writes() {
    static constexpr std::array table{
        Write{schema::Request::kCreateHostVolume, AppliedView{}, draft_put_host_volume,
              fill_host_volume_response},
        Write{schema::Request::kRegisterHostVolume, AppliedView{}, draft_put_host_volume,
              fill_host_volume_response},
        Write{schema::Request::kDeleteHostVolume, AppliedView{}, draft_delete_host_volume,
              fill_host_volume_response},
        Write{schema::Request::kDeleteVolumeClaim, AppliedView{}, draft_delete_volume_claim},
        Write{schema::Request::kReportHostVolumes, AppliedView{}, draft_report_host_volumes},
    };
    return table;
}

}  // namespace drover::server
