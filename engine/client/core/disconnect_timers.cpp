#include "engine/client/core/disconnect_timers.hpp"

#include <algorithm>
#include <utility>

#include "engine/base/sometimes.hpp"
#include "engine/client/instants.hpp"
#include "engine/schema/objects/disconnect.hpp"

namespace drover::client {
namespace {

// No input reports a suspension, so a node with stop_on_client_after reads its clocks this often.
constexpr Duration suspension_check_interval = std::chrono::seconds{2};
// A step of the wall clock looks the same, so the servers get the time for one round trip.
constexpr Duration suspension_grace = std::chrono::seconds{2};

}  // namespace

// Returns nothing if the group lets its tasks run without servers, as most do.
std::optional<Instant> DisconnectTimers::expiry(const AllocationRunner& runner,
                                                const NodeRegistration& registration) const {
    if (runner.shutdown().is_requested() || runner.tasks().all_dead()) return std::nullopt;
    const auto limit = schema::stop_on_client_after(runner.assignment().group());
    if (!limit) return std::nullopt;
    // A heartbeat does not end the grace period: only a list says whether it was replaced.
    return runner.server_wait().grace_end().value_or(
        std::max(registration.unheard_for(*limit), heartbeat_awaited_until_));
}

// Storing the contact costs a write for each heartbeat, so only a node that needs it does so.
bool DisconnectTimers::update_contact(const RunnerTable& runners,
                                      const NodeRegistration& registration) {
    const bool is_needed = std::ranges::any_of(bounded_, [&](const Uuid& id) {
        const AllocationRunner& runner = *runners.find(id);
        if (runner.tasks().all_dead()) return false;
        return schema::stop_on_client_after(runner.assignment().group()).has_value();
    });
    const WallTime contact = is_needed ? registration.last_contact() : WallTime{};
    return std::exchange(stored_contact_, contact) != contact;
}

void DisconnectTimers::resume(AllocationRunner& runner, const NodeRegistration& registration,
                              Turn& turn) const {
    if (const auto limit = expiry(runner, registration))
        runner.server_wait().begin_grace(*limit, registration.last_contact(), runner.tasks(), turn);
}

void DisconnectTimers::observe(const AllocationRunner& runner) {
    bounded_.erase(runner.assignment().id());
    if (!runner.gone() && runner.is_bounded()) bounded_.insert(runner.assignment().id());
}

bool DisconnectTimers::detect_suspension(RunnerTable& runners, NodeRegistration& registration,
                                         const Turn& turn) {
    next_suspension_check_ = after(turn.now, suspension_check_interval);
    if (stored_contact_ == WallTime{} || !registration.count_suspension(turn)) return false;
    const Instant grace_end = after(turn.now, suspension_grace);
    for (const Uuid& id : bounded_) {
        // The runner needs no touch, because deadline() covers the end of its grace period.
        AllocationRunner& runner = *runners.find(id);
        if (expiry(runner, registration).value_or(grace_end) < grace_end)
            runner.server_wait().begin_grace_until(grace_end);
    }
    heartbeat_awaited_until_ = grace_end;
    return true;
}

void DisconnectTimers::stop_expired(RunnerTable& runners, const NodeRegistration& registration,
                                    Turn& turn) const {
    for (const Uuid& id : bounded_) {
        const auto limit = expiry(*runners.find(id), registration);
        if (!limit || turn.now < *limit) continue;
        SOMETIMES("client.server_contact_expires");
        runners.edit(id)->stop_out_of_reach(turn);
    }
}

std::optional<Instant> DisconnectTimers::deadline(const RunnerTable& runners,
                                                  const NodeRegistration& registration) const {
    std::optional<Instant> next;
    if (stored_contact_ != WallTime{}) next = next_suspension_check_;
    for (const Uuid& id : bounded_) next = earlier(next, expiry(*runners.find(id), registration));
    return next;
}

BrokenInvariant DisconnectTimers::broken_invariant(const RunnerTable& runners) const {
    if (!std::ranges::all_of(bounded_, [&](const Uuid& id) { return runners.contains(id); }))
        return "a removed allocation is still indexed";
    return std::nullopt;
}

}  // namespace drover::client
