#include "engine/control/evaluations/volume_waits.hpp"

#include <algorithm>

#include "engine/schema/job.pb.h"

namespace drover::control {
namespace {

// Every user of a CSI volume also waits for this source, which stands for the plugins.
const state::JobKey csi_plugins_source;

state::JobKey source_named(const std::string& namespace_, const std::string& volume) {
    return {namespace_, volume.substr(0, volume.find('['))};
}

}  // namespace

void VolumeWaits::add(const Uuid& evaluation, const schema::Job& job) {
    const auto wait_for = [&](const Source& source) {
        by_source_[source].insert(evaluation);
        sources_[evaluation].insert(source);
    };
    for (const schema::TaskGroup& group : job.task_groups()) {
        for (const schema::VolumeRequest& request : group.volumes()) {
            wait_for(source_named(job.namespace_(), request.source()));
            if (request.type() == "csi") wait_for(csi_plugins_source);
        }
    }
}

void VolumeWaits::remove(const Uuid& evaluation) {
    const auto removed = sources_.extract(evaluation);
    if (removed.empty()) return;
    for (const Source& source : removed.mapped()) {
        by_source_.at(source).erase(evaluation);
        if (by_source_.at(source).empty()) by_source_.erase(source);
    }
}

std::set<Uuid> VolumeWaits::concerned_by(const state::Changes& changes,
                                         const state::StateView& after) const {
    if (sources_.empty()) return {};
    std::set<Source> changed;
    for (const auto& row : changes.of<state::HostVolumes>())
        changed.insert(source_named(row->namespace_(), row->name()));
    for (const auto& row : changes.of<state::VolumeClaims>())
        changed.insert(source_named(row->namespace_(), row->volume_name()));
    for (const auto& row : changes.of<state::CsiVolumes>())
        changed.insert(source_named(row->namespace_(), row->id()));
    for (const auto& row : changes.of<state::CsiAttachments>())
        changed.insert(source_named(row->namespace_(), row->volume_id()));
    for (const auto& row : changes.of<state::CsiNodes>()) {
        // A claim moves only the row's work_index.
        const auto stored = after.find<state::CsiNodes>(state::to_uuid(row->id()));
        if (!stored || stored->modify_index() == after.applied_index())
            changed.insert(csi_plugins_source);
    }
    std::set<Uuid> evaluations;
    for (const Source& source : changed) {
        const auto waiting = by_source_.find(source);
        if (waiting != by_source_.end())
            evaluations.insert(waiting->second.begin(), waiting->second.end());
    }
    return evaluations;
}

}  // namespace drover::control
