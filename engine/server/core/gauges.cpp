// Answers the query for this server's gauges, to which every part contributes.
#include <utility>

#include "engine/server/core/core.hpp"

namespace drover::server {
namespace {

void add_gauge(schema::GaugeList& list, const std::string& name, std::size_t value) {
    schema::DoublePair& gauge = *list.add_gauges();
    gauge.set_key(name);
    gauge.set_value(static_cast<double>(value));
}

void add_leaders_gauges(schema::GaugeList& list, const control::Leader& leader) {
    for (const auto& [name, count] : leader.broker().counts()) {
        add_gauge(list, "nomad.broker." + name, count);
    }
    add_gauge(list, "nomad.blocked_evals.total_blocked", leader.blocked().count());
    add_gauge(list, "nomad.heartbeat.active", leader.heartbeats().count());
    add_gauge(list, "nomad.plan.queue_depth", leader.plans_waiting());
}

void add_lock_gauges(schema::GaugeList& list, const Expiries& expiries, Instant now) {
    const std::size_t lapsed = expiries.lapsed_locks(now);
    add_gauge(list, "variables.locks.ttl_timer.num", expiries.locks() - lapsed);
    add_gauge(list, "variables.locks.delay_timer.num", lapsed);
}

}  // namespace

void Server::Core::answer_gauges(StepContext& step, RequestKey key) {
    schema::Response response = requests_.new_response(step, key);
    schema::GaugeList& list = *response.mutable_gauges();
    add_gauge(list, "nomad.rpc.blocked_queries", requests_.parked().size());
    add_gauge(list, "runtime.buffer_bytes.acl_cache", access_.cached_bytes());
    add_gauge(list, "runtime.buffer_bytes.events", reads_.event_bytes());
    add_gauge(list, "runtime.buffer_bytes.pending_requests", requests_.table().bytes());
    add_gauge(list, "runtime.buffer_bytes.raft_log", raft_.log().bytes());
    add_gauge(list, "runtime.buffer_bytes.snapshot", snapshots_.held_bytes());
    const Duration skew = members_.clock_skew().largest(step.now);
    add_gauge(list, "nomad.clock_skew", static_cast<std::size_t>(skew / std::chrono::seconds{1}));
    if (leadership_) {
        add_leaders_gauges(list, leadership_->leader());
        add_lock_gauges(list, leadership_->expiries(), step.now);
    }
    requests_.respond(step, key, std::move(response));
}

}  // namespace drover::server
