#include "engine/client/volumes/host_volumes.hpp"

#include <algorithm>

#include "engine/base/quoted.hpp"
#include "engine/base/sometimes.hpp"
#include "engine/base/text.hpp"
#include "engine/client/instants.hpp"
#include "engine/schema/objects/host_volumes.hpp"
#include "engine/schema/objects/statuses.hpp"

namespace drover::client {
namespace {

constexpr std::size_t volume_plugins_max = 8;  // that run at the same time
constexpr Duration restore_retry_first = std::chrono::seconds{2};
constexpr Duration restore_retry_max = std::chrono::seconds{30};
// After this many failures, the allocations that wait for the volume fail and are rescheduled.
constexpr std::uint32_t restore_attempts_awaited = 5;
constexpr Duration volume_report_timeout = std::chrono::seconds{10};
constexpr std::size_t plugin_text_bytes_max = 4096;

// Allocations keep the path, so it must not change.
std::string error_of_call(const RunVolumePlugin& call, const VolumePluginEnded& ended) {
    if (!ended.error.empty() || call.deletes) return clean_text(ended.error, plugin_text_bytes_max);
    const std::string& before = call.volume->host_path();
    if (!ended.path.starts_with('/') || ended.path.size() > plugin_text_bytes_max)
        return "the plugin returned the path " + drover::quoted(ended.path) +
               "; it must be absolute";
    if (!before.empty() && before != ended.path)
        return "the plugin returned the path " + drover::quoted(ended.path) + "; it must stay " +
               drover::quoted(before);
    if (ended.bytes < 0 || ended.bytes > schema::volume_bytes_max)
        return "the plugin returned " + std::to_string(ended.bytes) +
               " bytes; it must be 0 to 4 PiB";
    return {};
}

}  // namespace

bool HostVolumes::Volume::has_new_operation() const {
    return !row->operation().is_done() &&
           (row->operation().id() != handled_operation || is_restored);
}

bool HostVolumes::Volume::needs_report() const {
    if (!row || row->operation().id() != handled_operation || reported_index == row->modify_index())
        return false;
    if (!row->operation().is_done()) return !is_restored;
    return outcome.is_ready() != (status_of(*row) == schema::HostVolumeStatus::ready) ||
           (!outcome.is_ready() && reported_index == 0);
}

bool HostVolumes::take_list(const schema::AllocationList& list) {
    wakes_users_ = true;
    std::map<Uuid, Volume> before = std::exchange(volumes_, {});
    for (std::string_view ids = list.unchanged_volumes(); ids.size() >= sizeof(Uuid);
         ids.remove_prefix(sizeof(Uuid))) {
        const auto known =
            before.find(Uuid::from_raw(ids.substr(0, sizeof(Uuid))).value_or(Uuid{}));
        if (known != before.end() && known->second.row)
            volumes_.insert(volumes_.end(), before.extract(known));
    }
    // A volume counts as deleted only if a complete list lacks it.
    has_list_ = volumes_.size() * sizeof(Uuid) == list.unchanged_volumes().size();
    for (const schema::HostVolume& row : list.host_volumes()) {
        const Uuid id = Uuid::from_raw(row.id()).value_or(Uuid{});
        volumes_.insert(before.extract(id));
        volumes_[id].row = std::make_shared<const schema::HostVolume>(row);
    }
    for (auto& [id, volume] : volumes_) {
        // The list may come from a restored state that lacks an acknowledged report.
        if (!report_ && volume.reported_index == volume.row->modify_index())
            volume.reported_index = 0;
    }
    for (auto& [id, volume] : before) {
        volume.row = nullptr;
        if (volume.running) volumes_.emplace(id, std::move(volume));
    }
    return has_list_;
}

void HostVolumes::on(const VolumePluginEnded& ended, Turn& turn) {
    const auto found = volumes_.find(ended.volume);
    if (found == volumes_.end() || !found->second.running) return;
    Volume& volume = found->second;
    const RunVolumePlugin call = *std::exchange(volume.running, std::nullopt);
    --plugins_running_;
    wakes_users_ = true;
    const std::string error = error_of_call(call, ended);
    volume.handled_operation = call.volume->operation().id();
    volume.is_restored = call.volume->operation().is_done();
    volume.failures = error.empty() ? 0 : volume.failures + 1;
    if (!error.empty()) {
        if (volume.failures == 1)
            turn.report(Severity::warning,
                        "host volume " + drover::quoted(call.volume->name()) + ": " + error);
        // A restore may repeat a creation that had succeeded.
        const schema::HostVolumeOperation& operation = call.volume->operation();
        if (operation.kind() == schema::HostVolumeOperation::CREATE && !operation.is_done())
            volume.outcome.set_is_ready(false);
        volume.retry_at = after(turn.now, retry_delay(restore_retry_first, restore_retry_max,
                                                      volume.failures, turn.prng));
    } else if (!call.deletes) {
        volume.outcome.set_is_ready(true);
        volume.outcome.set_host_path(ended.path);
        volume.outcome.set_capacity_bytes(ended.bytes);
    }
    volume.outcome.set_error(error);
}

bool HostVolumes::is_due(Instant when, const Turn& turn) {
    if (turn.now < when) deadline_ = earlier(deadline_, when);
    return turn.now >= when;
}

void HostVolumes::run_plugin_if_due(Volume& volume, Turn& turn) {
    if (!volume.row || volume.running || plugins_running_ == volume_plugins_max) return;
    const schema::HostVolumeOperation& operation = volume.row->operation();
    const bool needs_restore = operation.is_done() && (!volume.outcome.is_ready() ||
                                                       operation.id() != volume.handled_operation);
    if (!volume.has_new_operation() && !(needs_restore && is_due(volume.retry_at, turn))) return;
    // The servers count an allocation as gone as soon as they have stopped it.
    if (volume.has_new_operation() && operation.kind() != schema::HostVolumeOperation::CREATE &&
        is_in_use(*volume.row))
        return;
    auto wanted = std::make_shared<schema::HostVolume>(schema::as_requested(*volume.row));
    if (wanted->host_path().empty()) wanted->set_host_path(volume.outcome.host_path());
    const bool deletes = schema::is_being_deleted(*wanted);
    if (deletes) {
        volume.outcome.set_is_ready(false);
        // The node reports this if a restore brings back the volume's earlier state.
        volume.outcome.set_error("its plugin is deleting it");
    }
    ++plugins_running_;
    turn.ask(volume.running.emplace(RunVolumePlugin{std::move(wanted), deletes}));
}

void HostVolumes::advance(Post& post, Turn& turn) {
    deadline_.reset();
    for (auto& [id, volume] : volumes_) run_plugin_if_due(volume, turn);
    if (!report_ && is_due(report_at_, turn)) send_report(post, turn);
}

void HostVolumes::send_report(Post& post, Turn& turn) {
    schema::Request request;
    for (auto& [id, volume] : volumes_) {
        if (!volume.needs_report()) continue;
        auto& report = *request.mutable_report_host_volumes()->add_reports() = volume.outcome;
        report.set_volume_id(id.raw());
        volume.reported_index = volume.row->modify_index();
        report.set_modify_index(volume.reported_index);
    }
    if (!request.has_report_host_volumes()) return;
    request.mutable_report_host_volumes()->set_node_id(turn.config.node->id());
    report_ = post.send(std::move(request), volume_report_timeout, turn);
}

bool HostVolumes::on(const ResponseReceived& input, Turn& turn) {
    if (report_ != input.ticket) return false;
    report_.reset();
    report_failures_ = input.response->has_failure() ? report_failures_ + 1 : 0;
    if (report_failures_ == 0) return true;
    for (auto& [id, volume] : volumes_) volume.reported_index = 0;
    report_at_ = after(turn.now, retry_delay(turn.config.retry_first, turn.config.report_retry,
                                             report_failures_, turn.prng));
    return true;
}

void HostVolumes::add_user(const Uuid& id, const schema::Allocation& allocation) {
    for (const auto& binding : allocation.allocated_resources().shared().volumes()) {
        if (!binding.has_csi()) *users_[id].bindings.Add() = binding;
    }
}

void HostVolumes::set_active(const Uuid& id, bool is_active) {
    if (const auto user = users_.find(id); user != users_.end()) user->second.is_active = is_active;
}

void HostVolumes::note_running_task(const Uuid& id) {
    if (const auto user = users_.find(id); user != users_.end()) user->second.has_run = true;
}

bool HostVolumes::is_in_use(const schema::HostVolume& volume) const {
    return std::ranges::any_of(users_, [&](const auto& entry) {
        const User& user = entry.second;
        return user.is_active && (user.has_unknown_bindings ||
                                  std::ranges::count(user.bindings, volume.id(),
                                                     &schema::VolumeBinding::volume_id) != 0);
    });
}

Result<bool> HostVolumes::is_available(const Uuid& id) const {
    const auto user = users_.find(id);
    if (user == users_.end() || user->second.has_run) return true;
    if (!has_list_) return false;
    bool are_all_ready = true;
    for (const schema::VolumeBinding& binding : user->second.bindings) {
        const auto refuse = [&](const std::string& why) {
            return fail(Errc::not_found,
                        "volume " + drover::quoted(binding.request()) + " is unavailable: " + why);
        };
        const auto found = volumes_.find(Uuid::from_raw(binding.volume_id()).value_or(Uuid{}));
        if (found == volumes_.end() || !found->second.row ||
            schema::is_being_deleted(*found->second.row))
            return refuse("it was deleted");
        const Volume& volume = found->second;
        if (volume.outcome.is_ready() && (user->second.is_active || !volume.running)) continue;
        // The operation waits for this allocation to end.
        if (user->second.is_active && volume.has_new_operation())
            return refuse("it is being updated");
        if (!volume.outcome.is_ready() && volume.failures >= restore_attempts_awaited) {
            SOMETIMES("client.volume_restore_given_up");
            return refuse(volume.outcome.error());
        }
        are_all_ready = false;
    }
    return are_all_ready;
}

std::optional<Uuid> HostVolumes::other_writer(const Uuid& id) const {
    const auto own = users_.find(id);
    if (own == users_.end()) return std::nullopt;
    const auto found = std::ranges::find_if(users_, [&](const auto& other) {
        const auto& theirs = other.second.bindings;
        return other.first != id && other.second.is_active &&
               std::ranges::find_first_of(theirs, own->second.bindings,
                                          schema::exclude_each_other) != theirs.end();
    });
    return found == users_.end() ? std::nullopt : std::optional{found->first};
}

std::vector<Uuid> HostVolumes::take_woken() {
    std::vector<Uuid> woken;
    if (!std::exchange(wakes_users_, false)) return woken;
    for (const auto& [id, user] : users_) {
        if (!user.has_run) woken.push_back(id);
    }
    return woken;
}

}  // namespace drover::client
