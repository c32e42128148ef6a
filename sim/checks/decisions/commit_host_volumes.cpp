// Judges the requests for dynamic host volumes, and their nodes' reports. See commit.hpp.
#include <cstdlib>

#include "engine/state/rows.hpp"
#include "sim/checks/decisions/commit.hpp"
#include "sim/model/access/messages.hpp"
#include "sim/model/placement/fleet.hpp"

namespace drover::sim {
namespace {

using VolumeOperation = schema::HostVolumeOperation;

void check_host_volume(const Commit& commit, const schema::HostVolume* was,
                       const schema::HostVolume& now) {
    const auto require = commit.rules_for("volumes", "volume " + now.name());
    const auto has_text = [&](const std::string& text) {
        const bool is_imported = now.create_index() <= commit.world.imported_index();
        return commit.world.omits("imported-volumes", text.empty() && is_imported) || !text.empty();
    };
    if (now.state() != "ready")
        return require(has_text(now.state_description()), "does not say why it is not ready");
    require(has_text(now.host_path()), "is ready without a path");
    require(now.state_description().empty(), "is ready, but still says why it was not");
    if (now.is_registered()) return;
    require(now.capacity_bytes() >= now.requested_capacity_min_bytes(),
            "is smaller than requested");
    require(was == nullptr || now.capacity_bytes() >= was->capacity_bytes(), "has shrunk");
}

// A host volume is available only while its node is.
void check_volumes_of_node(const Commit& commit, const schema::NodeStatusChange& change) {
    const bool is_away = model::is_unreachable(change.status());
    for (const auto& volume : commit.after.tables().of<state::HostVolumes>().all()) {
        ++commit.rows_read;
        if (volume->node_id() != change.node_id()) continue;
        const auto was = commit.before.find<state::HostVolumes>(state::to_uuid(volume->id()));
        commit.require("volumes", is_away ? volume->state() != "ready" : volume.row == was,
                       "volume " + volume->name(),
                       "is " + volume->state() + " after its node has become " + change.status());
    }
}

// A volume whose creation has failed only shows that error.
state::HostVolumes::Pointer usable_volume(const state::StateView& view, const std::string& id) {
    const auto volume = view.find<state::HostVolumes>(state::to_uuid(id));
    return volume && volume->state() != "failed" ? volume : nullptr;
}

bool has_live_user(const state::StateView& view, const schema::HostVolume& volume) {
    return std::ranges::any_of(
        view.allocations_on(state::to_uuid(volume.node_id())), [&](const auto& row) {
            const schema::AllocatedResources resources = row->body.allocated_resources();
            return !row->terminal() && std::ranges::count(resources.shared().volumes(), volume.id(),
                                                          &schema::VolumeBinding::volume_id) != 0;
        });
}

bool runs_volume_plugins(const state::NodePtr& node) {
    return node && !model::is_unreachable(node->status()) &&
           model::access::as_map(node->attributes()).contains("plugins.host_volume.mkdir.version");
}

// The built-in plugins share one directory.
std::int64_t bytes_in_directory(const schema::HostVolume& volume) {
    if (volume.is_registered() || !model::access::has_word("mkdir ext4", volume.plugin_id()))
        return 0;
    const VolumeOperation& operation = volume.operation();
    return std::max({volume.capacity_bytes(), volume.requested_capacity_min_bytes(),
                     operation.is_done() ? 0 : operation.capacity_min_bytes()});
}

struct VolumeRoom {
    bool is_name_taken{}, is_full{};
};

VolumeRoom room_for(const Commit& commit, const schema::Node& node,
                    const schema::HostVolume& wanted) {
    VolumeRoom room{
        std::ranges::count(node.host_volumes(), wanted.name(), &schema::HostVolumeInfo::name) != 0};
    const std::int64_t own = bytes_in_directory(wanted);
    std::int64_t bytes = own;
    for (const auto& other : commit.before.tables().of<state::HostVolumes>().all()) {
        ++commit.rows_read;
        if (other->node_id() != node.id() || other->id() == wanted.id() ||
            other->state() == "failed")
            continue;
        room.is_name_taken = room.is_name_taken || other->name() == wanted.name();
        bytes += bytes_in_directory(*other);
    }
    auto attributes = model::access::as_map(node.attributes());
    const std::string& space = attributes["unique.storage.host_volumes.bytestotal"];
    room.is_full = own > 0 && bytes > std::strtoll(space.c_str(), nullptr, 10);
    return room;
}

void require_volume_operation(const Commit& commit, const schema::HostVolume& asked,
                              VolumeOperation::Kind kind) {
    const auto now = usable_volume(commit.after, asked.id());
    commit.require("volumes",
                   now && now->state() != "ready" && now->operation().kind() == kind &&
                       !now->operation().is_done() && !now->operation().id().empty(),
                   "volume " + asked.name(), "does not wait for its node after a request");
}

void check_volume_creation(const Commit& commit, const schema::HostVolumeChange& change) {
    const schema::HostVolume& asked = change.create();
    const auto fits = [&](const std::string& id) {
        const state::NodePtr node = commit.before.node(state::to_uuid(id));
        if (!runs_volume_plugins(node)) return false;
        const VolumeRoom room = room_for(commit, *node, asked);
        return !room.is_name_taken && !room.is_full;
    };
    const auto first = std::ranges::find_if(change.candidates(), fits);
    commit.require_refusal("volumes", "the new volume " + asked.name(),
                           {{"does not exist", lacks_namespace(commit.before, asked.namespace_())},
                            {"could not place", first == change.candidates().end()},
                            {"quota", true, false}});
    const auto now = usable_volume(commit.after, asked.id());
    if (!commit.refusal.empty() || first == change.candidates().end()) return;
    require_volume_operation(commit, asked, VolumeOperation::CREATE);
    commit.require("volumes",
                   now && now->node_id() == *first &&
                       now->node_pool() == commit.before.node(state::to_uuid(*first))->node_pool(),
                   "volume " + asked.name(), "is not on the first node that has room");
}

void check_volume_update(const Commit& commit, const schema::HostVolume& asked) {
    const std::string subject = "the update of volume " + asked.name();
    const auto was = usable_volume(commit.before, asked.id());
    if (!was) return commit.require_refusal("volumes", subject, {{"volume not found", true}});
    const state::NodePtr node = commit.before.node(state::to_uuid(was->node_id()));
    const VolumeRoom room = node ? room_for(commit, *node, asked) : VolumeRoom{};
    commit.require_refusal("volumes", subject,
                           {{"is in use", has_live_user(commit.before, *was)},
                            {"try again later", !was->operation().is_done()},
                            {"its node is down", !runs_volume_plugins(node)},
                            {"of that name exists", room.is_name_taken},
                            {"too little capacity", room.is_full},
                            {"quota", true, false}});
    const auto now = usable_volume(commit.after, asked.id());
    if (!commit.refusal.empty() || !now) return;
    require_volume_operation(commit, asked, VolumeOperation::UPDATE);
    const VolumeOperation& update = now->operation();
    commit.require("volumes",
                   update.capacity_min_bytes() == asked.requested_capacity_min_bytes() &&
                       update.capacity_max_bytes() == asked.requested_capacity_max_bytes() &&
                       update.capacity_bytes() == asked.capacity_bytes() &&
                       update.parameters_size() == asked.parameters_size() &&
                       update.capabilities_size() == asked.requested_capabilities_size(),
                   subject, "differs from its request");
}

void check_volume_deletion(const Commit& commit, const schema::HostVolumeDeletion& asked) {
    const auto was = usable_volume(commit.before, asked.volume_id());
    if (!was) return commit.require_refusal("volumes", "a deletion", {{"volume not found", true}});
    const std::string subject = "the deletion of volume " + was->name();
    const bool has_node = runs_volume_plugins(commit.before.node(state::to_uuid(was->node_id())));
    commit.require_refusal("volumes", subject,
                           {{"is in use", has_live_user(commit.before, *was)},
                            {"use -force", !has_node && !asked.force()}});
    const auto now = usable_volume(commit.after, asked.volume_id());
    if (!commit.refusal.empty()) return;
    commit.require("volumes", has_node == (now != nullptr), subject,
                   "does not leave the data to the node exactly if that is up");
    if (!now) return;
    require_volume_operation(commit, *was, VolumeOperation::DELETE);
    const bool was_forced = was->operation().force() && !was->operation().is_done();
    commit.require("volumes", now->operation().force() == (asked.force() || was_forced), subject,
                   "is forced against its request");
}

void check_volume_report(const Commit& commit, const schema::HostVolumeReport& report) {
    const auto was = usable_volume(commit.before, report.volume_id());
    if (!was || was->modify_index() != report.modify_index()) return;
    const auto require = commit.rules_for("volumes", "volume " + was->name());
    require(!report.error().contains("the plugin returned"), "has an error that no plugin gave");
    const auto now = commit.after.find<state::HostVolumes>(state::to_uuid(was->id()));
    const VolumeOperation& operation = was->operation();
    const auto ends = [&](VolumeOperation::Kind kind) {
        return !operation.is_done() && operation.kind() == kind;
    };
    const bool has_failed = !report.error().empty();
    require(!now == (ends(VolumeOperation::DELETE) && (!has_failed || operation.force())),
            "is kept or removed against its node's report");
    if (!now) return;
    const char* const expected = has_failed && ends(VolumeOperation::CREATE) ? "failed"
                                 : report.is_ready()                         ? "ready"
                                                                             : "unavailable";
    require(now->state() == expected && now->operation().is_done() &&
                (operation.is_done() || now->operation().error() == report.error()),
            "differs from its node's report");
    require(now->requested_capacity_min_bytes() == (ends(VolumeOperation::UPDATE) && !has_failed
                                                        ? operation.capacity_min_bytes()
                                                        : was->requested_capacity_min_bytes()),
            "shows a request that its plugin has not met");
}

}  // namespace

void check_host_volumes(const Commit& commit) {
    const schema::HostVolumeChange& change = commit.entry.change_host_volume();
    if (change.has_create()) check_volume_creation(commit, change);
    if (change.has_update()) check_volume_update(commit, change.update());
    if (change.has_remove()) check_volume_deletion(commit, change.remove());
    if (!commit.refusal.empty()) return;
    for (const schema::HostVolumeReport& report : change.report().reports())
        check_volume_report(commit, report);
    if (commit.entry.has_change_node_status())
        check_volumes_of_node(commit, commit.entry.change_node_status());
    commit.for_each_change<state::HostVolumes>([&](const auto& was, const auto& now) {
        if (now) check_host_volume(commit, was.get(), *now);
    });
}

}  // namespace drover::sim
