// Judges which CSI requests of operators the servers admit, and what they store. See commit.hpp.
#include "engine/state/features.hpp"
#include "engine/state/rows.hpp"
#include "sim/checks/decisions/commit.hpp"
#include "sim/model/access/messages.hpp"
#include "sim/model/placement/fleet.hpp"
#include "sim/world/external/csi_messages.hpp"

namespace drover::sim {
namespace {

using schema::CsiRequest;
using schema::CsiVolume;

constexpr std::size_t csi_requests_max = 256;

void check_csi_result(const Commit& commit, const schema::CsiOperation& operation) {
    const CsiRequest::Kind kind = operation.request().kind();
    const schema::CsiVolume& asked = operation.request().volume();
    schema::CsiResult result = operation.result();
    // A listing over several nodes puts a position before the token, and may warn of a node.
    result.mutable_next_token()->erase(0, result.next_token().find('/') + 1);
    result.clear_warning();
    const auto require =
        commit.rules_for("volumes", CsiRequest::Kind_Name(kind) + " of volume " + asked.id());
    require(asked.secrets().empty(), "keeps its secrets after its end");
    const auto volume = commit.after.find<state::CsiVolumes>(state::CsiVolumes::key(asked));
    if (!result.error().empty()) return;
    if (kind == CsiRequest::DELETE || kind == CsiRequest::DEREGISTER)
        require(!volume, "leaves it stored");
    if (kind == CsiRequest::CREATE || kind == CsiRequest::EXPAND || kind == CsiRequest::REGISTER)
        require(volume && volume->name() == asked.name() && !volume->uid().empty(),
                "is not stored");
    if (volume && (kind == CsiRequest::CREATE || kind == CsiRequest::EXPAND))
        require(volume->capacity() >= asked.requested_capacity_min(), "lacks its capacity");
    if (kind == CsiRequest::CREATE_SNAPSHOT || kind == CsiRequest::LIST_SNAPSHOTS ||
        kind == CsiRequest::LIST_VOLUMES)
        require(is_simulated_listing(result) ||
                    (result.ByteSizeLong() == 0 && !operation.result().warning().empty()),
                "differs from the plugin's response");
}

// The command that has started a request reads its result from the state.
void check_csi_retention(const Commit& commit, const schema::CsiOperation& removed) {
    const Duration age = commit.time() - WallTime{removed.modify_time()};
    const std::size_t stored = commit.before.tables().of<state::CsiOperations>().size();
    commit.require("volumes", age >= std::chrono::minutes{1} || stored > csi_requests_max,
                   "the result of a CSI request", "is removed within a minute");
}

// A controller retries for 150 s, and the simulated plugins never comment on a validation.
void check_csi_remarks(const Commit& commit, const schema::CsiOperation& was,
                       const schema::CsiResult& result) {
    const auto require = commit.rules_for("volumes", "a CSI request");
    const Duration waited = commit.time() - WallTime{was.modify_time()};
    require(!result.error().contains("unhealthy or busy") ||
                waited + commit.clock_error() > std::chrono::minutes{1},
            "gives up on its controller at once");
    require(!result.warning().contains("has not confirmed"), "has a warning that no plugin gave");
}

bool is_same_volume(const CsiVolume& one, const CsiVolume& other) {
    return one.namespace_() == other.namespace_() && one.id() == other.id();
}

bool shares_storage(const state::StateView& view, const CsiVolume& volume) {
    return std::ranges::any_of(view.tables().of<state::CsiVolumes>().all(), [&](const auto& other) {
        return !is_same_volume(*other, volume) && other->plugin_id() == volume.plugin_id() &&
               other->external_id() == volume.external_id();
    });
}

bool is_being_changed(const state::StateView& view, const CsiVolume& volume) {
    return std::ranges::any_of(
        view.tables().of<state::CsiOperations>().all(), [&](const auto& one) {
            return !one->has_result() && one->request().kind() != CsiRequest::CREATE_SNAPSHOT &&
                   is_same_volume(one->request().volume(), volume);
        });
}

// What the attachments of one volume mean for a request.
struct VolumeUse {
    bool is_attached{}, has_live_claim{}, has_ended_claim{}, loses_capability{};
    bool is_granted_on_named_node{};
};

VolumeUse use_of(const Commit& commit, const CsiRequest& request) {
    const CsiVolume& asked = request.volume();
    VolumeUse use;
    for (const auto& one : commit.before.tables().of<state::CsiAttachments>().all()) {
        ++commit.rows_read;
        if (one->namespace_() != asked.namespace_() || one->volume_id() != asked.id()) continue;
        use.is_attached = true;
        for (const schema::CsiClaim& claim : one->claims()) {
            const bool is_granted = claim.state() == schema::CsiClaim::GRANTED;
            const bool is_live = is_granted || claim.state() == schema::CsiClaim::WAITING;
            (is_live ? use.has_live_claim : use.has_ended_claim) = true;
            use.is_granted_on_named_node |= is_granted && one->node_id() == request.node_id();
            use.loses_capability |=
                std::ranges::none_of(asked.requested_capabilities(), [&](const auto& offered) {
                    return offered.access_mode() == claim.usage().access_mode() &&
                           offered.attachment_mode() == claim.usage().attachment_mode();
                });
        }
    }
    return use;
}

std::vector<Objection> objections_to_update(const CsiVolume& asked, const CsiVolume& stored,
                                            const VolumeUse& use) {
    const auto changes = [&](const std::string& field) {
        const std::string given = model::access::text_in(asked, field);
        return !given.empty() && given != model::access::text_in(stored, field);
    };
    const std::int64_t most = asked.requested_capacity_max();
    return {{"plugin_id cannot change", changes("plugin_id")},
            {"external_id cannot change", changes("external_id")},
            {"clone_id cannot change", changes("clone_id")},
            {"snapshot_id cannot change", changes("snapshot_id")},
            {"parameters cannot change",
             !asked.parameters().empty() && model::access::as_map(asked.parameters()) !=
                                                model::access::as_map(stored.parameters())},
            {"topology_request cannot change",
             asked.has_requested_topologies() &&
                 !model::access::are_equal(asked.requested_topologies(),
                                           stored.requested_topologies())},
            {"cannot shrink", most != 0 && most < stored.capacity()},
            {"keep the capability", use.loses_capability}};
}

std::vector<Objection> objections_of_volume(const Commit& commit, const CsiRequest& request,
                                            const CsiVolume* stored) {
    const CsiRequest::Kind kind = request.kind();
    const bool stores = kind == CsiRequest::CREATE || kind == CsiRequest::REGISTER;
    if (stored == nullptr && stores)
        return {{"does not exist", lacks_namespace(commit.before, request.volume().namespace_())}};
    if (stored == nullptr) return {{"volume not found", true}};
    const VolumeUse use = use_of(commit, request);
    if (stores) return objections_to_update(request.volume(), *stored, use);
    if (kind == CsiRequest::CREATE_SNAPSHOT) return {};
    if (kind == CsiRequest::DETACH) {
        const state::NodePtr node = commit.before.node(state::to_uuid(request.node_id()));
        return {{"not found", !node, false},
                {"stop that allocation first",
                 use.is_granted_on_named_node && node && !model::is_unreachable(node->status()),
                 false}};
    }
    const bool is_forced = kind == CsiRequest::DEREGISTER && request.force();
    return {{"stop its job first", use.has_live_claim},
            {"try again when it has ended", use.has_ended_claim && !is_forced},
            {"it is being detached", use.is_attached && !is_forced},
            {"is also registered", kind == CsiRequest::DELETE &&
                                       shares_storage(commit.before, *stored) &&
                                       commit.before.feature_level() >= state::release_0_5_level}};
}

// Controllers that have a topology serve only some volumes.
bool may_lack_controller(const state::StateView& view, const std::string& plugin) {
    for (const auto& row : view.tables().of<state::CsiNodes>().all()) {
        const state::NodePtr node = view.node(state::to_uuid(row->id()));
        for (const schema::CsiInfo& one : row->plugins()) {
            if (node && node->status() == "ready" && one.plugin_id() == plugin && one.healthy() &&
                one.has_controller_info() && !one.node_info().has_accessible_topology())
                return false;
        }
    }
    return true;
}

void check_admitted_volume(const Commit& commit, const CsiRequest& request, const CsiVolume* stored,
                           const CsiRequest& admitted) {
    const CsiVolume &asked = request.volume(), &volume = admitted.volume();
    const auto require = commit.rules_for("volumes", "the request for volume " + asked.id());
    const bool grows =
        stored != nullptr && asked.requested_capacity_min() >
                                 std::max(stored->capacity(), stored->requested_capacity_min());
    const CsiRequest::Kind update = grows ? CsiRequest::EXPAND : CsiRequest::REGISTER;
    require(admitted.kind() == (stored != nullptr ? update : request.kind()),
            "becomes a request of the wrong kind");
    require(volume.name() == asked.name() &&
                volume.requested_capacity_min() == asked.requested_capacity_min() &&
                volume.requested_capacity_max() == asked.requested_capacity_max() &&
                volume.requested_capabilities_size() == asked.requested_capabilities_size() &&
                volume.mount_options().fs_type() == asked.mount_options().fs_type(),
            "loses a field");
    const std::string& given = asked.external_id().empty() ? asked.id() : asked.external_id();
    require(volume.external_id() == (stored != nullptr ? stored->external_id() : given) &&
                volume.uid() == (stored != nullptr ? stored->uid() : ""),
            "names other storage");
}

void check_csi_admission(const Commit& commit, const schema::CsiOperation& operation) {
    const CsiRequest& request = operation.request();
    const CsiVolume& asked = request.volume();
    const auto stored = commit.before.find<state::CsiVolumes>(state::CsiVolumes::key(asked));
    std::vector<Objection> objections;
    if (!asked.id().empty()) {
        objections = objections_of_volume(commit, request, stored.get());
        objections.push_back(
            {"working on another request",
             request.kind() != CsiRequest::DETACH && is_being_changed(commit.before, asked)});
    }
    const bool lacks_plugin =
        may_lack_controller(commit.before, (stored ? *stored : asked).plugin_id());
    const bool is_crowded =
        commit.before.tables().of<state::CsiOperations>().size() >= csi_requests_max;
    // The plugins of an imported cluster may lack abilities that the simulated ones have.
    const bool is_imported = commit.world.scenario.cluster.state != nullptr;
    objections.insert(objections.end(), {{"no such plugin", lacks_plugin, false},
                                         {"no healthy controller", lacks_plugin, false},
                                         {"does not support", lacks_plugin || is_imported, false},
                                         {"requests are waiting", is_crowded, false},
                                         {"root key has changed", true, false}});
    commit.require_refusal(
        "volumes", CsiRequest::Kind_Name(request.kind()) + " of volume " + asked.id(), objections);
    const auto admitted = commit.after.find<state::CsiOperations>(state::to_uuid(operation.id()));
    if (admitted &&
        (request.kind() == CsiRequest::CREATE || request.kind() == CsiRequest::REGISTER))
        check_admitted_volume(commit, request, stored.get(), admitted->request());
}

void check_csi_volume(const Commit& commit, const schema::CsiOperation& ended) {
    const CsiVolume& asked = ended.request().volume();
    const schema::CsiResult& result = ended.result();
    const auto require = commit.rules_for("volumes", "volume " + asked.id());
    require(!result.error().contains("already registered") || shares_storage(commit.after, asked) ||
                ended.request().kind() == CsiRequest::CREATE,
            "is refused for storage that no other volume has");
    const auto was = commit.before.find<state::CsiVolumes>(state::CsiVolumes::key(asked));
    const auto now = commit.after.find<state::CsiVolumes>(state::CsiVolumes::key(asked));
    if (!now || now == was || !result.error().empty() ||
        ended.request().kind() == CsiRequest::CREATE_SNAPSHOT ||
        ended.request().kind() == CsiRequest::DETACH)
        return;
    require(!now->needs_attach() || !shares_storage(commit.after, *now),
            "has the storage of another volume");
    require(now->node_expansion_bytes() ==
                (result.needs_node_expansion() ? now->capacity() : asked.node_expansion_bytes()),
            "is expanded on its nodes against the plugin's response");
    if (ended.request().kind() == CsiRequest::CREATE && !result.volumes().empty())
        require(now->external_id() == result.volumes(0).external_id() &&
                    now->context_size() == result.volumes(0).volume_context_size() &&
                    now->topologies_size() == result.topologies_size(),
                "differs from what its plugin has created");
    require(now->modify_time() == commit.entry.wall_ns(), "has a wrong modify time");
}

}  // namespace

void check_csi_requests(const Commit& commit) {
    if (commit.entry.change_csi().has_start())
        check_csi_admission(commit, commit.entry.change_csi().start());
    commit.for_each_change<state::CsiOperations>([&](const auto& was, const auto& now) {
        if (!now && was->has_result()) check_csi_retention(commit, *was);
        if (!now || !now->has_result()) return;
        check_csi_result(commit, *now);
        check_csi_volume(commit, *now);
        if (was && !was->has_result()) check_csi_remarks(commit, *was, now->result());
    });
}

}  // namespace drover::sim
