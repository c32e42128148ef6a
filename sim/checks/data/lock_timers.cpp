#include "sim/checks/data/lock_timers.hpp"

#include "engine/base/fault_site.hpp"
#include "engine/schema/request.pb.h"
#include "sim/script/workloads/backups.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

// A leader proposes nothing while it tries to hand over, and repeats the release afterwards.
constexpr Duration lock_release_time_max = std::chrono::seconds{12};

const schema::Response* response_in(const server::Effect& effect) {
    if (const auto* const own = std::get_if<server::Respond>(&effect)) return own->response.get();
    const auto* const send = std::get_if<server::SendMessage>(&effect);
    const auto* const forwarded =
        send != nullptr ? std::get_if<server::ForwardedResponse>(&send->message) : nullptr;
    return forwarded != nullptr ? forwarded->response.get() : nullptr;
}

}  // namespace

void LockTimers::request_sent(World& /*world*/, std::uint64_t /*id*/,
                              std::optional<std::uint32_t> /*from*/, std::uint32_t /*server*/,
                              const schema::Request& request) {
    using Change = schema::VariableChange;
    const Change& change = request.change_variable();
    if (!change.variable().has_lock() || request.check_only()) return;
    has_locks_ = true;
    if (change.operation() == Change::RENEW) renewed_.insert(change.variable().lock().id());
    if (change.operation() == Change::RELEASE || change.operation() == Change::REMOVE)
        given_up_.insert(change.variable().lock().id());
}

void LockTimers::step_begins(World& world, const ServerProcess& server,
                             std::span<const server::Input> /*inputs*/) {
    if (has_locks_) leaders_[server.number()].now = world.now(server.number());
}

void LockTimers::server_stepped(World& world, const ServerProcess& server,
                                const std::vector<server::Effect>& effects) {
    if (!has_locks_) return;
    Leader& leader = leaders_[server.number()];
    const bool leads = server.release().empty() && server.leads();
    if (!leads || leader.term != server.term() || restore_index_of(server) > leader.variables_index)
        leader = {leader.now, server.term(), 0, {}};
    if (!leads) return;
    follow_locks(world, server, leader);
    for (const server::Effect& effect : effects) {
        if (const auto* const response = response_in(effect))
            follow_renewal(world, *response, leader);
    }
    if (ArmedSites::contain(FaultSite::proposal_refused)) refusal_forced_at_ = world.now();
    if (server.last_index().value() != server.view().applied_index()) return;
    for (auto& [id, timer] : leader.timers) {
        const Instant expiry = timer.written_at + timer.life + timer.delay;
        if (timer.noticed_at <= expiry) timer.noticed_at = leader.now;
        if (leader.now > timer.noticed_at + lock_release_time_max &&
            !(refusal_forced_at_ && world.excuses("refused-release", *refusal_forced_at_)))
            world.fail("lock", "the leader does not free the expired lock on " + timer.path);
    }
}

void LockTimers::follow_locks(World& world, const ServerProcess& server, Leader& leader) const {
    const std::uint64_t index = server.view().table_index(state::Table::variables);
    if (std::exchange(leader.variables_index, index) == index) return;
    auto ended = std::exchange(leader.timers, {});
    for (const auto& variable : server.view().tables().of<state::Variables>().all()) {
        if (!variable->has_lock()) continue;
        const schema::VariableLock& lock = variable->lock();
        const auto known = ended.extract(lock.id());
        Timer& timer = leader.timers[lock.id()] =
            known ? known.mapped()
                  : Timer{variable->path(), 2 * Duration{lock.ttl()}, Duration{lock.lock_delay()},
                          leader.now, leader.now};
        if (timer.modify_index != variable->modify_index()) timer.written_at = leader.now;
        timer.modify_index = variable->modify_index();
    }
    for (const auto& [id, timer] : ended) {
        world.judge("lock");
        if (!given_up_.contains(id) && leader.now < timer.renewed_at + timer.life + timer.delay)
            world.fail("lock", "the lock on " + timer.path +
                                   " was freed before twice its TTL and its delay had passed");
    }
}

void LockTimers::follow_renewal(World& world, const schema::Response& response,
                                Leader& leader) const {
    const auto found = leader.timers.find(response.variable_written().variable().lock().id());
    if (found == leader.timers.end() || !renewed_.contains(found->first)) return;
    Timer& timer = found->second;
    world.judge("lock");
    if (leader.now > timer.written_at + timer.life)
        world.fail("lock", "the leader renewed the expired lock on " + timer.path);
    timer.renewed_at = timer.written_at = leader.now;
}

}  // namespace drover::sim
