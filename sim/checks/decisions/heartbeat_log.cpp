#include "sim/checks/decisions/heartbeat_log.hpp"

#include <algorithm>

#include "engine/schema/node.pb.h"
#include "engine/schema/request.pb.h"
#include "engine/schema/scheduler_configuration.pb.h"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

constexpr std::size_t kept_heartbeats = 4;

// The knob sets the shortest TTL and the grace period. A TTL is up to twice the shortest one.
Duration shortest_ttl(const World& world) {
    return world.part<Perturbations>()
        .knobs(world.scenario.cluster.knobs)
        .heartbeat_ttl.value_or(std::chrono::seconds{10});
}

// A server that wakes from a pause forwards old requests in an old term. No leader accepts those.
const schema::Request* request_in(const server::Input& input, raft::Term term) {
    if (const auto* const direct = std::get_if<server::RequestReceived>(&input))
        return direct->request.get();
    const auto* const message = std::get_if<server::PeerMessageReceived>(&input);
    const auto* const forwarded =
        message != nullptr ? std::get_if<server::ForwardedRequest>(&message->message) : nullptr;
    return forwarded != nullptr && forwarded->term.value_or(term) == term ? forwarded->request.get()
                                                                          : nullptr;
}

}  // namespace

void HeartbeatLog::step_begins(World& world, const ServerProcess& server,
                               std::span<const server::Input> inputs) {
    if (!server.leads()) return;
    const Instant now = world.now(server.number());
    Term& term = terms_[server.number()];
    const std::uint64_t restored = server.view().table_index(state::Table::restoration_pieces);
    if (term.number != server.term() || term.restore_index != restored)
        term = {server.term(), restored, now};
    // "The release gives every node the same time as a new leader does."
    if (const auto& settings = server.view().scheduler_configuration();
        settings && settings->held())
        term.began_at = now;
    for (const server::Input& input : inputs) {
        const schema::Request* const request = request_in(input, server.term());
        if (request == nullptr) continue;
        const schema::UpdateNodeStatusRequest& heartbeat = request->update_node_status();
        const auto id =
            Uuid::from_raw(request->has_register_node() ? request->register_node().node().id()
                                                        : heartbeat.node_id());
        if (!id) continue;
        term.contacts[*id] = now;
        const state::NodePtr node = server.view().node(*id);
        if (!node || node->status() != "ready" || heartbeat.status() != "ready" ||
            heartbeat.confirmed_restore() != 0)
            continue;
        std::deque<Instant>& times = term.heartbeats[*id];
        times.push_back(now);
        if (times.size() > kept_heartbeats) times.pop_front();
    }
}

bool HeartbeatLog::has_expired(const World& world, std::uint32_t leader, const Uuid& node,
                               Instant at) const {
    const auto is_recent = [&](Instant time) {
        return time < at && at < time + 2 * shortest_ttl(world);
    };
    if (!terms_.contains(leader)) return false;
    const Term& term = terms_.at(leader);
    return !term.heartbeats.contains(node) ||
           std::ranges::none_of(term.heartbeats.at(node), is_recent);
}

bool HeartbeatLog::is_overdue(const World& world, const ServerProcess& leader,
                              const Uuid& node) const {
    const auto term = terms_.find(leader.number());
    if (term == terms_.end() || term->second.number != leader.term()) return false;
    // "In a large cluster, the heartbeat interval grows to stay within this rate."
    constexpr std::int64_t heartbeats_per_second = 50;
    const Duration stretched =
        Duration{std::chrono::seconds{1}} * std::ssize(world.nodes) / heartbeats_per_second;
    const Duration grace = shortest_ttl(world);
    const Duration longest = 2 * std::max(grace, stretched) + grace;
    const Duration failover = world.scenario.cluster.knobs.heartbeat_ttl
                                  ? longest
                                  : std::max<Duration>(longest, std::chrono::minutes{5});
    const auto contact = term->second.contacts.find(node);
    const Instant now = world.now(leader.number());
    return now > term->second.began_at + failover &&
           (contact == term->second.contacts.end() || now > contact->second + longest);
}

}  // namespace drover::sim
