// Judges what an entry does to root keys and volumes. See commit.hpp.
#include "engine/state/rows.hpp"
#include "sim/checks/decisions/commit.hpp"
#include "sim/model/access/messages.hpp"
#include "sim/model/placement/fleet.hpp"
#include "sim/world/external/csi_messages.hpp"

namespace drover::sim {
namespace {

constexpr std::size_t csi_requests_max = 256;

void check_keyring(const Commit& commit, const schema::RootKeyChange& change) {
    const auto require_state = [&](const std::string& id, const std::string& wanted) {
        const auto key = commit.after.find<state::RootKeys>(state::to_uuid(id));
        commit.require("records", (key ? key->state() : "removed") == wanted, "a root key",
                       "is not " + wanted);
    };
    if (change.has_add())
        require_state(change.add().id(),
                      change.add().publish_time() != 0 ? "prepublished" : "active");
    if (change.has_activate()) require_state(change.activate(), "active");
    if (change.has_retire()) require_state(change.retire(), "inactive");
    if (change.has_remove()) require_state(change.remove(), "removed");
    if (!change.has_activate() && (!change.has_add() || change.add().publish_time() != 0)) return;
    for (const auto& key : commit.before.tables().of<state::RootKeys>().all()) {
        if (key->id() == change.activate()) continue;
        if (key->state() == "active" || key->state() == "inactive")
            require_state(key->id(), change.full() ? "rekeying" : "inactive");
    }
}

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

// A key stays while it may have signed the identity that a task holds.
void check_key_removal(const Commit& commit, const schema::RootKeyChange& change) {
    const auto key = commit.before.find<state::RootKeys>(state::to_uuid(change.remove()));
    if (key)
        commit.require("records",
                       (key->state() == "active") == commit.refusal.contains("active root key"),
                       "a root key", "is kept or removed against its state " + key->state());
    if (!key || change.force() || key->state() == "prepublished") return;
    const auto is_given = [](const auto& identity) { return identity.env() || identity.file(); };
    const auto holds_one = [&](const schema::Task& task) {
        return is_given(task.identity()) || std::ranges::any_of(task.identities(), is_given);
    };
    bool is_in_use = false;
    for (const state::AllocationPtr& row : commit.before.allocations()) {
        const auto& group =
            model::access::find_group(*row->job, std::string{row->body.task_group()});
        is_in_use |= !row->client_terminal() && row->body.create_index() <= key->modify_index() &&
                     std::ranges::any_of(group.tasks(), holds_one);
    }
    const bool is_kept_for_it = commit.refusal.contains("signed an identity");
    commit.require("records", is_in_use ? !commit.refusal.empty() : !is_kept_for_it, "a root key",
                   "is kept or removed against the identities that it has signed");
}

void check_csi_result(const Commit& commit, const schema::CsiOperation& operation) {
    using Request = schema::CsiRequest;
    const Request::Kind kind = operation.request().kind();
    const schema::CsiVolume& asked = operation.request().volume();
    schema::CsiResult result = operation.result();
    // A listing over several nodes puts a position before the token, and may warn of a node.
    result.mutable_next_token()->erase(0, result.next_token().find('/') + 1);
    result.clear_warning();
    const auto require =
        commit.rules_for("volumes", Request::Kind_Name(kind) + " of volume " + asked.id());
    require(asked.secrets().empty(), "keeps its secrets after its end");
    const auto volume = commit.after.find<state::CsiVolumes>(state::CsiVolumes::key(asked));
    if (!result.error().empty()) return;
    if (kind == Request::DELETE || kind == Request::DEREGISTER)
        require(!volume, "leaves it stored");
    if (kind == Request::CREATE || kind == Request::EXPAND || kind == Request::REGISTER)
        require(volume && volume->name() == asked.name() && !volume->uid().empty(),
                "is not stored");
    if (volume && (kind == Request::CREATE || kind == Request::EXPAND))
        require(volume->capacity() >= asked.requested_capacity_min(), "lacks its capacity");
    if (kind == Request::CREATE_SNAPSHOT || kind == Request::LIST_SNAPSHOTS ||
        kind == Request::LIST_VOLUMES)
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

void check_attachment(const Commit& commit, const schema::CsiAttachment& now) {
    const bool is_granted =
        std::ranges::count(now.claims(), schema::CsiClaim::GRANTED, &schema::CsiClaim::state) != 0;
    commit.require("volumes", !is_granted || now.state() != schema::CsiAttachment::DETACHED,
                   "volume " + now.volume_id(), "has a granted claim, but is not being attached");
}

// A node that is powered off uses no volume, so its ended allocations hold none.
void check_fence(const Commit& commit, const schema::NodeFence& fence) {
    const state::NodePtr node = commit.before.node(state::to_uuid(fence.node_id()));
    if (fence.evidence() != schema::NodeFence::POWERED_OFF ||
        (node && !model::is_unreachable(node->status())))
        return;
    const auto has_claim = [](const schema::CsiAttachment& one, schema::CsiClaim::State state) {
        return std::ranges::count(one.claims(), state, &schema::CsiClaim::state) != 0;
    };
    for (const auto& was : commit.before.tables().of<state::CsiAttachments>().all()) {
        if (was->node_id() != fence.node_id() || has_claim(*was, schema::CsiClaim::GRANTED))
            continue;
        const auto now = commit.after.find<state::CsiAttachments>(state::CsiAttachments::key(*was));
        commit.require("volumes", !now || !has_claim(*now, schema::CsiClaim::ENDING),
                       "volume " + was->volume_id(), "keeps a claim on a fenced node");
    }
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

bool has_healthy_plugin(const state::StateView& view, const std::string& node,
                        const std::string& plugin) {
    const auto row = view.find<state::CsiNodes>(state::to_uuid(node));
    return row && std::ranges::any_of(row->plugins(), [&](const schema::CsiInfo& one) {
               return one.plugin_id() == plugin && one.healthy();
           });
}

// The plugins that this attachment needs are there, and have reported no error.
bool can_be_mounted(const state::StateView& view, const schema::CsiAttachment& one,
                    const std::string& plugin) {
    const bool has_controller = one.state() == schema::CsiAttachment::ATTACHED ||
                                has_healthy_plugin(view, one.controller_id(), plugin);
    return has_healthy_plugin(view, one.node_id(), plugin) && has_controller &&
           one.node_error().empty() && one.controller_error().empty();
}

// "An allocation fails after 10 minutes of waiting for plugins alone."
void check_mount_timeout(const Commit& commit, const state::AllocationRow& row) {
    bool has_cause = false;
    const schema::AllocatedResources resources = row.body.unpack().allocated_resources();
    for (const schema::VolumeBinding& binding : resources.shared().volumes()) {
        if (!binding.has_csi()) continue;
        const auto attachment = commit.before.find<state::CsiAttachments>(
            {{row.job->namespace_(), binding.csi().volume_id()}, row.node_id});
        has_cause = has_cause || !attachment ||
                    !can_be_mounted(commit.before, *attachment, binding.csi().plugin_id());
    }
    has_cause = has_cause || commit.world.excuses("plugin-recovered", commit.storage_changed_at);
    commit.require("volumes", has_cause, row.body.name(),
                   "gives up on its CSI volumes, although their plugins work");
}

}  // namespace

void check_storage_changes(const Commit& commit) {
    if (commit.entry.has_change_root_key() && commit.refusal.empty())
        check_keyring(commit, commit.entry.change_root_key());
    if (commit.entry.change_root_key().has_remove())
        check_key_removal(commit, commit.entry.change_root_key());
    commit.for_each_change<state::CsiOperations>([&](const auto& was, const auto& now) {
        if (!now && was->has_result()) check_csi_retention(commit, *was);
        if (!now || !now->has_result()) return;
        check_csi_result(commit, *now);
        if (was && !was->has_result()) check_csi_remarks(commit, *was, now->result());
    });
    if (commit.entry.has_fence_node() && commit.refusal.empty())
        check_fence(commit, commit.entry.fence_node());
    if (commit.entry.has_change_node_status() && commit.refusal.empty())
        check_volumes_of_node(commit, commit.entry.change_node_status());
    commit.for_each_change<state::CsiAttachments>([&](const auto&, const auto& now) {
        if (now) check_attachment(commit, *now);
    });
    for (const schema::Allocation& report : commit.entry.update_allocations().allocations()) {
        if (report.client_status() != "failed") continue;
        const state::AllocationPtr was = commit.before.allocation(state::to_uuid(report.id()));
        if (was && !was->terminal() && report.SerializeAsString().contains("were not mounted"))
            check_mount_timeout(commit, *was);
    }
    commit.for_each_change<state::HostVolumes>([&](const auto& was, const auto& now) {
        if (now) check_host_volume(commit, was.get(), *now);
    });
    if (commit.entry.has_change_csi() && commit.refusal.contains("requests are waiting")) {
        commit.require("volumes",
                       commit.before.tables().of<state::CsiOperations>().size() >= csi_requests_max,
                       "a CSI request", "is refused below the limit");
    }
}

}  // namespace drover::sim
