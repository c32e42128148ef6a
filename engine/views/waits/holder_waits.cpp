#include "engine/views/waits/holder_waits.hpp"

#include <algorithm>

#include "engine/base/quoted.hpp"
#include "engine/base/saturating.hpp"
#include "engine/schema/objects/csi_rules.hpp"
#include "engine/schema/objects/disconnect.hpp"
#include "engine/schema/objects/statuses.hpp"
#include "engine/schema/objects/task_events.hpp"
#include "engine/state/rules/csi.hpp"
#include "engine/state/rules/group_index.hpp"
#include "engine/state/rules/holding.hpp"
#include "engine/state/rules/serving.hpp"
#include "engine/state/rules/start_waits.hpp"

namespace drover::views {
namespace {

// How far the end of an allocation has come.
struct StopProgress {
    std::string poststop;  // names the poststop task that alone keeps it from ending
    WallTime until{};      // 0 if it has a poststop task, which nothing bounds
};

StopProgress stop_progress(const state::AllocationRow& row) {
    const schema::TaskGroup* const group = state::indexed_group(row.job, row.body.task_group());
    if (group == nullptr) return {};
    const auto is_poststop = [](const auto& task) { return task.lifecycle().hook() == "poststop"; };
    if (std::ranges::none_of(group->tasks(), is_poststop)) {
        if (!row.server_terminal()) return {};
        return {{},
                WallTime{saturating_add(state::stop_ordered_at(row).value(),
                                        schema::time_to_stop(*group).count())}};
    }
    const std::string task = state::remaining_poststop_task(row);
    return {task.empty() ? "" : "poststop task " + quoted(task)};
}

HolderWait predecessor_wait(const state::AllocationRow& row, const state::AllocationRow& holder,
                            std::string reason) {
    const StopProgress progress = stop_progress(holder);
    // The caller may not be allowed to read the jobs of another namespace.
    const bool is_readable = holder.body.namespace_() == row.body.namespace_();
    if (!progress.poststop.empty())
        reason += ": its " + (is_readable ? progress.poststop : "poststop task") + " has not ended";
    Remedy remedy = remedies::force_stop(holder);
    if (!is_readable)
        remedy.command = "drover alloc stop -force -namespace='*' " + holder.id.text();
    return {allocation_wait(row, {.kind = WaitKind::predecessor,
                                  .reason = std::move(reason),
                                  .remedy = std::move(remedy),
                                  .until = progress.until,
                                  .holder_node = holder.node_id}),
            !progress.poststop.empty()};
}

Wait wait_for_fence(const state::AllocationRow& row, WaitKind kind, std::string reason,
                    const Uuid& node, WallTime until = {}) {
    return allocation_wait(row, {.kind = kind,
                                 .reason = without_remedy(std::move(reason)),
                                 .remedy = remedies::fence_node(node),
                                 .until = until,
                                 .holder_node = node});
}

// Only its node knows the holders on that node, and names them in a task event.
std::optional<HolderWait> wait_on_own_node(const state::StateView& view,
                                           const state::AllocationRow& row) {
    if (!row.body.task_states_contain(schema::holder_detail)) return std::nullopt;
    const std::vector<schema::TaskState> tasks = row.body.task_states();
    if (tasks.front().events().empty()) return std::nullopt;
    const schema::TaskEvent& last = latest_progress(tasks.front());
    const auto detail =
        std::ranges::find(last.details(), schema::holder_detail, &schema::StringPair::key);
    if (detail == last.details().end()) return std::nullopt;
    const auto holder = view.allocation(Uuid::from_text(detail->value()).value_or(Uuid{}));
    const std::size_t verb = last.message().find("waits ");
    if (!holder || holder->node_id != row.node_id || verb == std::string::npos) return std::nullopt;
    return predecessor_wait(row, *holder, last.message().substr(verb));
}

// Returns the wait for another claim on the same volume, if one excludes this claim.
std::optional<Wait> wait_for_rival(const state::StateView& view, const state::AllocationRow& row,
                                   const schema::CsiAttachment& own, const schema::CsiClaim& claim,
                                   const std::string& reason) {
    const state::JobKey volume{own.namespace_(), own.volume_id()};
    for (const auto& attachment : state::attachments_of(view.tables(), volume)) {
        const Uuid node = state::to_uuid(attachment->node_id());
        for (const schema::CsiClaim& other : attachment->claims()) {
            if (other.state() == schema::CsiClaim::WAITING ||
                !schema::conflict(claim.usage(), other.usage(), node == row.node_id))
                continue;
            const auto holder = view.allocation(state::to_uuid(other.alloc_id()));
            if (state::is_away(view.tables(), node) || attachment->is_stuck())
                return allocation_wait(row, {.kind = WaitKind::volume,
                                             .reason = reason,
                                             .remedy = remedies::detach_volume(volume, node),
                                             .holder_node = node});
            if (holder && state::is_stopping(*holder))
                return predecessor_wait(row, *holder, reason).wait;
        }
    }
    return std::nullopt;
}

}  // namespace

std::string without_remedy(std::string reason) {
    reason.resize(std::min(reason.find("; if it is off"), reason.size()));
    return reason;
}

const schema::TaskEvent& latest_progress(const schema::TaskState& task) {
    auto event = task.events().rbegin();
    while (event + 1 != task.events().rend() &&
           (event->type() == "Alloc Unhealthy" || event->type() == "Signaling" ||
            event->type() == "Pausing" || event->type() == "Running"))
        ++event;
    return *event;
}

// A node reports a failed allocation again only at its end, so a pending poststop task counts too.
bool is_ending_by_itself(const state::AllocationRow& row) {
    if (!row.terminal()) return !state::remaining_poststop_task(row).empty();
    if (row.client_status != state::ClientStatus::failed) return false;
    if (!row.body.task_states_contain(stored_text(schema::TaskStatus::running)) &&
        !row.body.task_states_contain(stored_text(schema::TaskStatus::pending)))
        return false;
    return !stop_progress(row).poststop.empty() ||
           std::ranges::any_of(row.body.task_states(), [](const auto& task) {
               return status_of(task) == schema::TaskStatus::running;
           });
}

Wait stop_wait(const state::AllocationRow& row) {
    const StopProgress progress = stop_progress(row);
    return allocation_wait(
        row, {.kind = WaitKind::stop,
              .reason = progress.poststop.empty()
                            ? "waits for its tasks to end, after shutdown_delay and kill_timeout"
                            : "waits for its " + progress.poststop,
              .remedy = remedies::force_stop(row),
              .since = state::stop_ordered_at(row),
              .until = progress.until,
              .subject = "the stop of " + std::string{row.body.name()}});
}

std::optional<HolderWait> holder_wait(const state::StateView& view,
                                      const state::AllocationRow& row) {
    if (row.client_status != state::ClientStatus::pending) return std::nullopt;
    const auto remote = state::start_wait(view, row);
    if (!remote) return wait_on_own_node(view, row);
    const Uuid node = state::to_uuid(remote->holder_node_id());
    const bool is_away = state::is_away(view.tables(), node);
    const auto holder = view.allocation(state::to_uuid(remote->holder_id()));
    if (holder && !is_away) return predecessor_wait(row, *holder, remote->reason());
    const WaitKind kind = holder ? WaitKind::fence : WaitKind::restore;
    return HolderWait{wait_for_fence(row, kind, remote->reason(), node), is_away};
}

std::optional<Wait> claim_wait(const state::StateView& view, const state::AllocationRow& row) {
    if (row.client_status != state::ClientStatus::pending) return std::nullopt;
    for (const auto& attachment : state::attachments_on(view.tables(), row.node_id)) {
        const schema::CsiClaim* const claim = schema::claim_of(*attachment, row.id.raw());
        const std::string delay = claim != nullptr ? schema::delay_of(*attachment, *claim) : "";
        if (delay.empty()) continue;
        const std::string reason = "CSI volume " + attachment->volume_id() + ": " + delay;
        if (claim->state() == schema::CsiClaim::WAITING) {
            const auto node = state::node_with_unknown_volumes(view.tables());
            if (node && delay == state::wait_reason(*node))
                return wait_for_fence(row, WaitKind::restore, reason, state::to_uuid(node->id()));
            if (auto wait = wait_for_rival(view, row, *attachment, *claim, reason)) return wait;
        }
        return allocation_wait(row, {WaitKind::start, reason, remedies::try_again(row)});
    }
    return std::nullopt;
}

}  // namespace drover::views
