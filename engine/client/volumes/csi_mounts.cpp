#include "engine/client/volumes/csi_mounts.hpp"

#include <algorithm>

#include "engine/base/quoted.hpp"
#include "engine/base/sometimes.hpp"
#include "engine/client/csi_paths.hpp"
#include "engine/client/instants.hpp"
#include "engine/schema/node.pb.h"
#include "engine/schema/pairs.hpp"

namespace drover::client {
namespace {

// After this time an allocation that waits only for plugins fails, so that it can be rescheduled.
constexpr Duration csi_mount_timeout = std::chrono::minutes{10};
constexpr Duration csi_unmount_timeout = std::chrono::minutes{5};
constexpr std::uint32_t csi_refusals_max = 3;

// Plugins answer with all kinds of errors when nothing is mounted. Unstaging may have more to undo
// than a mount, so it gets several attempts.
bool is_unmounted(const CsiCallEnded& ended, bool unstages, std::uint32_t failures) {
    if (ended.status.code == GrpcCode::not_found) return true;
    if (ended.status.is_transient()) return false;
    return unstages ? ended.path == CsiCallEnded::Path::is_vacant && failures >= csi_refusals_max
                    : ended.path != CsiCallEnded::Path::may_be_mounted;
}

}  // namespace

CsiMounts::CsiMounts(const schema::ClientAgentRecord& stored) {
    for (const schema::CsiMountRecord& record : stored.csi_mounts()) {
        Mount& mount =
            mounts_[id_or_nil(record.volume_uid())] = {record.plugin_id(), record.external_id()};
        for (const std::string& id : record.allocations()) mount.allocations.insert(id_or_nil(id));
        mount.paths.adopted_staging = record.staging_path();
        for (const auto& one : record.target_paths())
            mount.paths.adopted_targets[one.key()] = one.value();
    }
}

void CsiMounts::store(schema::ClientAgentRecord& record) const {
    for (const auto& [volume, mount] : mounts_) {
        schema::CsiMountRecord& one = *record.add_csi_mounts();
        one.set_volume_uid(volume.raw());
        one.set_plugin_id(mount.plugin);
        one.set_external_id(mount.external_id);
        for (const Uuid& id : mount.allocations) one.add_allocations(id.raw());
        one.set_staging_path(mount.paths.adopted_staging);
        schema::add_pairs(*one.mutable_target_paths(), mount.paths.adopted_targets);
    }
}

// ---- allocations

void CsiMounts::add_user(const Assignment& assignment) {
    for (const auto& binding : assignment.allocation()->allocated_resources().shared().volumes()) {
        if (binding.has_csi())
            users_[assignment.id()].volumes[id_or_nil(binding.volume_id())] =
                binding.csi().volume_id();
    }
    // The stand-in for a damaged record has no bindings, but its tasks still use their mounts.
    for (const auto& [volume, mount] : mounts_) {
        if (!mount.allocations.contains(assignment.id())) continue;
        if (users_[assignment.id()].volumes.try_emplace(volume, mount.external_id).second)
            SOMETIMES("client.damaged_record_keeps_mount");
    }
}

void CsiMounts::observe(const AllocationRunner& runner) {
    const auto user = users_.find(runner.assignment().id());
    if (user == users_.end()) return;
    user->second.is_stopping = runner.shutdown().is_requested();
    user->second.is_unstarted = std::ranges::all_of(
        runner.tasks(), [](const auto& task) { return task.second.attempt() == 0; });
    if (!runner.tasks().all_dead()) return;
    // A restore may bring the allocation back before its volumes are unpublished.
    for (const auto& [volume, name] : user->second.volumes) {
        if (mounts_.contains(volume)) mounts_.at(volume).published.erase(user->first);
    }
    users_.erase(user);
}

// A recovered task does not prove that its volume is staged: it may have ended, and a full disk may
// have lost the record of the unstaging. So the next allocation stages the volume again.
void CsiMounts::note_running(const Uuid& allocation) {
    if (!users_.contains(allocation) || users_.at(allocation).inspected_at) return;
    for (auto& [volume, mount] : mounts_) {
        if (mount.allocations.contains(allocation)) mount.published.insert(allocation);
    }
}

const schema::CsiClaim* CsiMounts::claim_of(const Uuid& volume, const Uuid& allocation) const {
    const auto listed = listed_.find(volume);
    if (listed == listed_.end()) return nullptr;
    const auto position = listed->second.claim_positions.find(allocation);
    return position == listed->second.claim_positions.end()
               ? nullptr
               : &listed->second.attachment.claims(position->second);
}

bool CsiMounts::holds(const Uuid& volume, const Uuid& allocation) const {
    const schema::CsiClaim* const claim = claim_of(volume, allocation);
    return claim != nullptr && schema::is_held(*claim);
}

bool CsiMounts::may_mount(const Uuid& volume, const Uuid& allocation) const {
    const schema::CsiClaim* const claim = claim_of(volume, allocation);
    return claim != nullptr && claim->state() == schema::CsiClaim::GRANTED &&
           listed_.at(volume).attachment.state() == schema::CsiAttachment::ATTACHED;
}

// An allocation that a restore has brought back may wait for a new claim. The mount of its earlier
// claim must go first.
bool CsiMounts::uses(const Uuid& volume, const Uuid& allocation) const {
    const auto user = users_.find(allocation);
    if (user == users_.end()) return false;
    const schema::CsiClaim* const claim = claim_of(volume, allocation);
    return !user->second.is_unstarted || claim == nullptr ||
           claim->state() != schema::CsiClaim::WAITING;
}

Result<bool> CsiMounts::is_mounted(const Uuid& volume, const Uuid& allocation) const {
    const auto mount = mounts_.find(volume);
    const bool is_published =
        mount != mounts_.end() && mount->second.published.contains(allocation);
    if (!has_work_) return is_published;
    const schema::CsiClaim* const claim = claim_of(volume, allocation);
    if (claim == nullptr || claim->state() == schema::CsiClaim::RELEASED)
        return fail(Errc::conflict, "the servers have revoked the claim");
    if (is_published) return true;
    if (claim->state() == schema::CsiClaim::ENDING)
        return fail(Errc::conflict, "the claim has ended");
    if (mount != mounts_.end() && mount->second.is_refused &&
        mount->second.action.allocation == allocation)
        return fail(Errc::invalid_argument, mount->second.caller.error());
    return false;
}

Result<bool> CsiMounts::is_available(AllocationRunner& runner, Turn& turn) {
    const Uuid& id = runner.assignment().id();
    const auto found = users_.find(id);
    if (found == users_.end()) return true;
    if (runner.shutdown().is_requested() && !runner.setup().may_have_files()) return false;
    User& user = found->second;
    user.is_served = true;
    bool waits_for_rival = user.is_held_back;
    std::string delay;
    for (const auto& [volume, name] : user.volumes) {
        const std::string title = "CSI volume " + drover::quoted(name) + ": ";
        const Result<bool> mounted = is_mounted(volume, id);
        if (mounted.value_or(false)) continue;
        user.is_served = false;
        if (!mounted) return fail(mounted.error().code, title + mounted.error().message);
        const schema::CsiClaim* const claim = claim_of(volume, id);
        const bool lacks_plugin =
            claim != nullptr && schema::is_wait_for_plugin(claim->waits_for());
        waits_for_rival = waits_for_rival || !(holds(volume, id) || lacks_plugin);
        const std::string reason =
            claim != nullptr ? schema::delay_of(listed_.at(volume).attachment, *claim) : "";
        if (!reason.empty()) delay = title + reason;
    }
    if (!delay.empty() && std::exchange(user.last_event, delay) != delay)
        runner.tasks().note_progress("", "Volume", delay, turn);
    if (user.is_served || waits_for_rival) {
        user.fails_at.reset();
        user.is_served = user.is_served && !awaits_inspection(user, runner, turn.now);
        return user.is_served;
    }
    if (!user.fails_at) user.fails_at = after(turn.now, csi_mount_timeout);
    if (turn.now < *user.fails_at) return false;
    return fail(Errc::timed_out,
                "the CSI volumes were not mounted within 10 minutes. " + user.last_event);
}

bool CsiMounts::awaits_inspection(User& user, const AllocationRunner& runner, Instant now) {
    if (!user.inspections.empty()) return true;
    if (user.inspected_at && now < after(*user.inspected_at, std::chrono::seconds{1})) return false;
    const std::vector<TaskFacts> tasks = runner.tasks().facts();
    const bool has_running_task =
        std::ranges::count(tasks, Situation::running, &TaskFacts::situation) != 0;
    user.needs_inspection = std::ranges::any_of(tasks, [&](const TaskFacts& task) {
        return task.situation == Situation::pending && !(is_poststop(task) && has_running_task);
    });
    return user.needs_inspection;
}

void CsiMounts::inspect(const Uuid& allocation, User& user, CsiStep& step) const {
    for (const auto& [volume, name] : user.volumes) {
        user.inspections[++step.last_call] = volume;
        step.turn.ask(CallCsiPlugin{
            .call = step.last_call,
            .inspects = csi_plugin_directory(step.turn.config.csi_dir, mounts_.at(volume).plugin) +
                        mounts_.at(volume).paths.target(volume, allocation)});
    }
}

void CsiMounts::end_inspection(const CsiCallEnded& ended, Turn& turn) {
    for (auto& [id, user] : users_) {
        const auto volume = user.inspections.extract(ended.call);
        if (!volume) continue;
        user.inspected_at = turn.now;
        if (ended.path == CsiCallEnded::Path::may_be_mounted) return;
        Mount& mount = mounts_.at(volume.mapped());
        turn.report(Severity::warning, "CSI volume " + drover::quoted(mount.external_id) +
                                           " has lost its mount, and is mounted again");
        mount.published.erase(id);
        mount.is_staged = false;
    }
}

void CsiMounts::hold_back(const Uuid& allocation, bool is_held_back) {
    const auto user = users_.find(allocation);
    if (user != users_.end()) user->second.is_held_back = is_held_back;
}

std::vector<Uuid> CsiMounts::unclaimed() const {
    std::vector<Uuid> volumes;
    for (const auto& [volume, mount] : mounts_) {
        const auto listed = listed_.find(volume);
        const bool is_claimed =
            listed != listed_.end() &&
            std::ranges::any_of(listed->second.attachment.claims(), schema::is_held);
        if (!is_claimed && !mount.is_stuck) volumes.push_back(volume);
    }
    return volumes;
}

void CsiMounts::wake(std::set<Uuid>& allocations) {
    const bool wakes_all = std::exchange(wakes_all_, false);
    for (const auto& [id, user] : users_) {
        if (wakes_all || !user.is_served) allocations.insert(id);
    }
}

// ---- calls

void CsiMounts::take_work(const schema::CsiWork& work, const Turn& turn) {
    has_work_ = wakes_all_ = true;
    listed_.clear();
    std::map<std::pair<std::string, std::string>, const schema::CsiAttachment*> own;
    for (const schema::CsiAttachment& one : work.attachments()) {
        if (one.node_id() == turn.config.node->id())
            own[{one.namespace_(), one.volume_id()}] = &one;
    }
    for (const schema::CsiVolume& volume : work.volumes()) {
        const auto* const attachment = own[{volume.namespace_(), volume.id()}];
        if (attachment == nullptr) continue;
        Listed& listed = listed_[id_or_nil(volume.uid())] = {volume, *attachment};
        for (int i = 0; i < attachment->claims_size(); ++i)
            listed.claim_positions.emplace(id_or_nil(attachment->claims(i).alloc_id()), i);
    }
}

// What is left of a revoked claim may have lost its device, so it is unstaged before the next use.
void CsiMounts::record(const Uuid& volume, const Uuid& allocation) {
    const schema::CsiVolume& row = listed_.at(volume).volume;
    const auto [found, is_new] =
        mounts_.try_emplace(volume, Mount{row.plugin_id(), row.external_id()});
    std::set<Uuid>& allocations = found->second.allocations;
    if (allocations.contains(allocation)) return;
    const bool is_sound =
        !allocations.empty() &&
        std::ranges::all_of(allocations, [&](const Uuid& one) { return holds(volume, one); });
    if (!is_new && !is_sound) return;
    allocations.insert(allocation);
    has_changed_ = true;
}

std::vector<CsiMounts::Action> CsiMounts::open_actions(const Uuid& volume,
                                                       const Mount& mount) const {
    if (mount.allocations.empty()) return {{Action::Kind::unstage}};
    std::vector<Action> actions;
    for (const Uuid& id : mount.allocations) {
        if (!uses(volume, id)) {
            if (users_.contains(id)) SOMETIMES("client.revived_allocation_unpublishes");
            actions.push_back({Action::Kind::unpublish, id});
        } else if (!may_mount(volume, id)) {
            continue;
        } else if (!mount.published.contains(id)) {
            actions.push_back({mount.is_staged ? Action::Kind::publish : Action::Kind::stage, id});
        } else if (const std::int64_t bytes = listed_.at(volume).volume.node_expansion_bytes();
                   bytes > mount.expanded_bytes && claim_of(volume, id)->usage().writes()) {
            actions.push_back({Action::Kind::expand, id, bytes});
        }
    }
    return actions;
}

CallCsiPlugin CsiMounts::call_for(const Uuid& volume, const Mount& mount,
                                  const CsiEndpoint& plugin) const {
    const auto& [kind, allocation, bytes] = mount.action;
    if (kind == Action::Kind::unstage)
        return unmount_call(plugin, mount.paths, volume, mount.external_id, std::nullopt);
    if (kind == Action::Kind::unpublish)
        return unmount_call(plugin, mount.paths, volume, mount.external_id, allocation);
    const Listed& listed = listed_.at(volume);
    const CsiMountSpec spec{plugin, listed.volume, listed.attachment, *claim_of(volume, allocation),
                            mount.paths};
    if (kind == Action::Kind::stage) return stage_call(spec);
    return kind == Action::Kind::publish ? publish_call(spec) : expand_call(spec);
}

CsiRedaction CsiMounts::redaction_for(const Uuid& volume, const Uuid& allocation) const {
    const auto listed = listed_.find(volume);
    if (listed == listed_.end()) return {};
    CsiRedaction redaction{listed->second.volume, listed->second.attachment};
    if (const schema::CsiClaim* const claim = claim_of(volume, allocation))
        redaction.hide(claim->usage().mount_options());
    return redaction;
}

void CsiMounts::advance(const Uuid& volume, Mount& mount, const CsiEndpoint* plugin,
                        CsiStep& step) {
    if (std::ranges::any_of(mount.allocations, [&](const Uuid& id) { return uses(volume, id); })) {
        mount.unused_since.reset();
    } else if (!mount.unused_since) {
        mount.unused_since = step.turn.now;
    }
    mount.is_stuck =
        mount.unused_since && step.is_due(after(*mount.unused_since, csi_unmount_timeout));
    if (plugin != nullptr && !plugin->info.node_info().requires_node_stage_volume())
        mount.is_staged = true;
    if (plugin != nullptr && !plugin->info.node_info().supports_expand())
        mount.expanded_bytes = INT64_MAX;

    const std::vector<Action> actions = open_actions(volume, mount);
    mount.error = plugin != nullptr ? mount.caller.error() : "the node plugin is not healthy";
    if (actions.empty()) return mount.error.clear();
    if (plugin == nullptr || !mount.caller.is_ready(step)) return;
    // A call that keeps failing must not hold up the other allocations.
    mount.action = actions[mount.caller.failures() % actions.size()];
    mount.is_refused = false;
    const bool mounts =
        mount.action.kind == Action::Kind::stage || mount.action.kind == Action::Kind::publish;
    if (mounts && schema::is_sealed(listed_.at(volume).volume)) {
        mount.error = "the servers cannot decrypt the volume's secrets; see their log";
        return;
    }
    if (mounts && (has_changed_ || !step.turn.journal.is_durable(write_))) return;
    mount.caller.send(call_for(volume, mount, *plugin), *plugin, step,
                      redaction_for(volume, mount.action.allocation));
}

void CsiMounts::advance(const CsiPlugins& plugins, CsiStep& step) {
    const auto needs_no_unstaging = [&](const auto& one) {
        const CsiEndpoint* const plugin = plugins.node(one.second.plugin);
        return one.second.allocations.empty() && plugin != nullptr &&
               !plugin->info.node_info().requires_node_stage_volume();
    };
    if (std::erase_if(mounts_, needs_no_unstaging) != 0) has_changed_ = true;
    for (auto& [id, user] : users_) {
        if (std::exchange(user.needs_inspection, false)) inspect(id, user, step);
        if (user.fails_at) (void)step.is_due(*user.fails_at);
        for (const auto& [volume, name] : user.volumes) {
            if (!user.is_served && !user.is_held_back && may_mount(volume, id)) record(volume, id);
        }
    }
    for (auto& [volume, mount] : mounts_) advance(volume, mount, plugins.node(mount.plugin), step);
}

void CsiMounts::on(const CsiCallEnded& ended, Turn& turn) {
    const auto found = std::ranges::find_if(
        mounts_, [&](const auto& one) { return one.second.caller.awaits(ended); });
    if (found == mounts_.end()) return end_inspection(ended, turn);
    Mount& mount = found->second;
    const auto [kind, allocation, bytes] = mount.action;
    const GrpcCode code = ended.status.code;
    const bool unmounts = kind == Action::Kind::unpublish || kind == Action::Kind::unstage;
    if (code != GrpcCode::ok && !(unmounts && is_unmounted(ended, kind == Action::Kind::unstage,
                                                           mount.caller.failures()))) {
        mount.caller.fail(ended.status, turn);
        mount.is_refused = mount.caller.failures() >= csi_refusals_max &&
                           (code == GrpcCode::invalid_argument || code == GrpcCode::unimplemented);
        if (mount.caller.failures() == 1)
            turn.report(Severity::warning, "CSI volume " + drover::quoted(mount.external_id) +
                                               ": " + mount.caller.error());
        return;
    }
    mount.caller.succeed();
    has_changed_ = has_changed_ || unmounts;
    if (kind == Action::Kind::stage) mount.is_staged = true;
    if (kind == Action::Kind::publish) {
        mount.published.insert(allocation);
        if (users_.contains(allocation)) users_.at(allocation).inspected_at = turn.now;
    }
    if (kind == Action::Kind::expand) mount.expanded_bytes = bytes;
    if (kind == Action::Kind::unpublish) {
        mount.published.erase(allocation);
        mount.allocations.erase(allocation);
    }
    if (kind == Action::Kind::unstage) mounts_.erase(found);
}

// ---- the servers

// The release of the last claim detaches the volume, so it waits for the unstaging.
bool CsiMounts::may_release(const Uuid& volume, const Uuid& allocation) const {
    if (users_.contains(allocation)) return false;
    const auto mount = mounts_.find(volume);
    if (mount == mounts_.end()) return true;
    const std::set<Uuid>& others = mount->second.allocations;
    return !others.contains(allocation) &&
           std::ranges::any_of(others, [&](const Uuid& one) { return holds(volume, one); });
}

void CsiMounts::add_to_report(schema::CsiReport& report) const {
    for (const auto& [volume, listed] : listed_) {
        const schema::CsiAttachment& attachment = listed.attachment;
        if (std::ranges::none_of(attachment.claims(), schema::is_held)) continue;
        schema::CsiReport::Mount one;
        for (const schema::CsiClaim& claim : attachment.claims()) {
            if (claim.state() == schema::CsiClaim::ENDING &&
                may_release(volume, id_or_nil(claim.alloc_id())))
                one.add_released(claim.alloc_id());
        }
        if (const auto mount = mounts_.find(volume); mount != mounts_.end()) {
            one.set_error(mount->second.error);
            one.set_is_stuck(mount->second.is_stuck);
        }
        if (one.released().empty() && one.error() == attachment.node_error() &&
            one.is_stuck() == attachment.is_stuck())
            continue;
        one.set_namespace_(attachment.namespace_());
        one.set_volume_id(attachment.volume_id());
        one.set_modify_index(attachment.modify_index());
        *report.add_mounts() = std::move(one);
    }
}

bool CsiMounts::has_leaving_volume(const std::string& plugin, bool counts_all) const {
    const auto leaves = [&](const Uuid& id) {
        return counts_all || !users_.contains(id) || users_.at(id).is_stopping;
    };
    for (const auto& [volume, listed] : listed_) {
        if (listed.volume.plugin_id() == plugin &&
            std::ranges::any_of(listed.attachment.claims(),
                                [&](const auto& one) { return leaves(id_or_nil(one.alloc_id())); }))
            return true;
    }
    return std::ranges::any_of(mounts_, [&](const auto& one) {
        return one.second.plugin == plugin && (one.second.allocations.empty() ||
                                               std::ranges::any_of(one.second.allocations, leaves));
    });
}

}  // namespace drover::client
