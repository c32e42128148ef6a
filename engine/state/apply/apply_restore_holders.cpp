// Carries the evidence of holding.hpp across a restore. The tables before the restore know what
// runs on their nodes. Servers that were rebuilt know nothing, and must hear from every node.
#include <algorithm>

#include "engine/base/sometimes.hpp"
#include "engine/schema/objects/disconnect.hpp"
#include "engine/state/apply/apply_csi.hpp"
#include "engine/state/rules/holding.hpp"
#include "engine/state/rules/names.hpp"
#include "engine/state/rules/sealed_volumes.hpp"

namespace drover::state {
namespace {

class UnconfirmedNodeSet {
public:
    // A node may not have confirmed an earlier restore yet.
    explicit UnconfirmedNodeSet(const Tables& before) {
        for (const auto& row : before.of<UnconfirmedNodes>().all()) {
            Entry& entry = entries_[to_uuid(row->id())] = {*row};
            for (const auto& job : row->jobs()) entry.jobs.insert({job.namespace_(), job.id()});
        }
    }

    void add_dropped_allocations(const Tables& before, const Tables& snapshot) {
        for (const AllocationPtr& row : before.of<Allocations>().all()) {
            if (!may_still_run(before, *row)) continue;
            const AllocationPtr* const kept = snapshot.of<Allocations>().find(row->id);
            if (kept != nullptr && may_still_run(snapshot, **kept)) continue;
            SOMETIMES("state.restore_drops_holder");
            add(row->node_id, row->body.node_name(), time_to_stop_alone(*row).value_or(Duration{}))
                .jobs.insert(job_of(*row));
        }
    }

    void add_unknown_nodes(const Tables& before, const Tables& snapshot) {
        Duration longest{};
        for (const auto& job : snapshot.of<JobVersions>().all()) {
            for (const schema::TaskGroup& group : job->task_groups())
                longest = std::max(longest, schema::time_to_stop_alone(group).value_or(Duration{}));
        }
        const bool has_volumes = !snapshot.of<CsiVolumes>().empty();
        if (longest == Duration{} && !has_volumes) return;
        for (const auto& node : snapshot.of<Nodes>().all()) {
            if (before.of<Nodes>().contains(to_uuid(node->id()))) continue;
            schema::UnconfirmedNode& row = add(to_uuid(node->id()), node->name(), longest).row;
            row.set_may_run_any_job(true);
            if (has_volumes) row.set_may_hold_any_volume(true);
        }
    }

    void store(Context& context) {
        for (auto& [id, entry] : entries_) {
            auto row = std::make_shared<schema::UnconfirmedNode>(std::move(entry.row));
            row->set_restore_index(context.index());
            row->clear_jobs();
            for (const JobKey& key : entry.jobs) {
                schema::UnconfirmedNode::Job& job = *row->add_jobs();
                job.set_namespace_(key.namespace_);
                job.set_id(key.id);
            }
            context.write.put<UnconfirmedNodes>(std::move(row));
        }
    }

private:
    struct Entry {
        schema::UnconfirmedNode row{};
        std::set<JobKey> jobs{};
    };

    Entry& add(const Uuid& node, std::string_view name, Duration stop_wait) {
        Entry& entry = entries_[node];
        entry.row.set_id(node.raw());
        entry.row.set_name(std::string{name});
        entry.row.set_stop_wait(std::max<std::int64_t>(entry.row.stop_wait(), stop_wait.count()));
        return entry;
    }

    std::map<Uuid, Entry> entries_;
};

// Where a volume is attached is a fact of the provider, so the snapshot's attachments are outdated.
// Its allocations queue up behind today's claims, which end as their nodes unmount the volume.
void keep_attachments(Context& context, const Tables& before, const Tables& snapshot,
                      const JobKey& volume) {
    for (const auto& old : attachments_of(snapshot, volume)) {
        context.write.erase<CsiAttachments>(CsiAttachments::key(*old));
        wake_csi_node(context, old->node_id());
    }
    const auto uid_in = [&](const Tables& tables) {
        return borrowed_view(tables).find<CsiVolumes>(volume)->uid();
    };
    for (const auto& current : attachments_of(before, volume)) {
        if (uid_in(before) != uid_in(context.tables())) break;  // another volume had taken its ID
        put_attachment(context, *current);
        context.touch_csi(CsiAttachments::key(*current));
    }
    for (const auto& old : attachments_of(snapshot, volume)) {
        for (const schema::CsiClaim& claim : old->claims()) {
            const AllocationPtr row = context.allocation(to_uuid(claim.alloc_id()));
            if (row && !row->terminal())
                add_csi_claims(context, row->body.unpack(), old->node_id());
        }
    }
}

// Nodes know a mount by its volume's UID, so the saved row cannot stand in for the later one.
bool is_registered_anew(const Context& context, const schema::CsiVolume& saved,
                        const schema::CsiVolume& current) {
    return context.tables().feature_level >= release_0_6_level && saved.uid() != current.uid() &&
           saved.plugin_id() == current.plugin_id() && saved.external_id() == current.external_id();
}

// Without its row, the storage could be registered again and get a second writer.
void keep_volume(Context& context, const Tables& before, const schema::CsiVolume& volume) {
    SOMETIMES("state.restore_keeps_later_volume");
    if (const auto creation = pending_change(context.tables(), CsiVolumes::key(volume)))
        context.write.erase<CsiOperations>(to_uuid(creation->id()));
    const auto home = find_namespace(before, volume.namespace_());
    if (home && !find_namespace(context.tables(), home->name())) context.put<Namespaces>(*home);
    context.put<CsiVolumes>(volume);
}

// If the snapshot has no key to which the secrets could move, the newest kept key becomes active.
void keep_root_keys(Context& context, const Tables& before, const std::set<Uuid>& ids) {
    for (auto id = ids.rbegin(); id != ids.rend(); ++id) {
        const auto key = borrowed_view(before).find<RootKeys>(*id);
        if (!key || context.tables().of<RootKeys>().contains(*id)) continue;
        schema::RootKey outdated = *key;
        const bool is_only_key = context.tables().of<RootKeys>().size() == 0;
        if (is_only_key) SOMETIMES("state.restore_activates_kept_key");
        if (is_only_key && ids.size() > 1) SOMETIMES("state.restore_chooses_among_kept_keys");
        outdated.set_state(is_only_key ? "active" : "rekeying");
        context.put<RootKeys>(std::move(outdated));
    }
}

// A deletion that has ended since the snapshot may have failed, and the storage may hold new data.
void drop_past_deletions(Context& context, const Tables& before, const Tables& snapshot) {
    for (const auto& saved : snapshot.of<CsiOperations>().all()) {
        const Uuid id = to_uuid(saved->id());
        const auto current = borrowed_view(before).find<CsiOperations>(id);
        if (saved->has_result() || saved->request().kind() != schema::CsiRequest::DELETE ||
            (current && !current->has_result()))
            continue;
        SOMETIMES("state.restore_drops_past_deletion");
        context.write.erase<CsiOperations>(id);
        context.touch_csi({CsiVolumes::key(saved->request().volume()), Uuid{}});
    }
}

bool share_a_server(const Tables& one, const Tables& other) {
    return std::ranges::any_of(one.of<Servers>().all(), [&](const auto& server) {
        return other.of<Servers>().contains(server->raft_id());
    });
}

}  // namespace

void keep_holders(Context& context, const Tables& before, const Tables& snapshot) {
    UnconfirmedNodeSet nodes{before};
    nodes.add_dropped_allocations(before, snapshot);
    const bool is_same_cluster = share_a_server(before, snapshot);
    if (!is_same_cluster) nodes.add_unknown_nodes(before, snapshot);
    nodes.store(context);
    drop_past_deletions(context, before, snapshot);
    std::set<Uuid> root_keys;
    for (const auto& volume : before.of<CsiVolumes>().all()) {
        const JobKey key = CsiVolumes::key(*volume);
        const auto* const saved = snapshot.of<CsiVolumes>().find(key);
        const bool stays = (saved == nullptr || is_registered_anew(context, **saved, *volume)) &&
                           !attachments_of(before, key).empty();
        if (stays) {
            if (saved != nullptr) SOMETIMES("state.restore_keeps_volume_registered_anew");
            keep_volume(context, before, *volume);
            for (const std::string& id : sealing_keys_of(*volume)) root_keys.insert(to_uuid(id));
        }
        if (saved == nullptr || stays || (*saved)->uid() == volume->uid() || is_same_cluster)
            keep_attachments(context, before, snapshot, key);
    }
    keep_root_keys(context, before, root_keys);
    // A volume that was removed after the snapshot is attached nowhere.
    for (const auto& volume : snapshot.of<CsiVolumes>().all()) {
        const JobKey key = CsiVolumes::key(*volume);
        if (is_same_cluster && !before.of<CsiVolumes>().contains(key))
            keep_attachments(context, before, snapshot, key);
    }
}

}  // namespace drover::state
