// Answers queries that need this server's local state: autopilot settings, server health as seen by
// the leader, and gauges. See core.hpp.
#include <algorithm>
#include <utility>

#include "engine/server/core/core.hpp"

namespace drover::server {
namespace {

// A server that has been silent for longer than this is shown as failed.
constexpr Duration alive_within = std::chrono::seconds{5};

schema::AutopilotConfiguration stored_or(const state::StateView& view,
                                         const control::AutopilotConfig& own) {
    if (const auto stored = view.find<state::AutopilotSettings>(state::OnlyRow::only))
        return *stored;
    schema::AutopilotConfiguration settings;
    settings.set_cleanup_dead_servers(own.cleanup_dead_servers);
    settings.set_last_contact_threshold_ns(own.last_contact_threshold.count());
    settings.set_max_trailing_logs(own.max_trailing_logs);
    settings.set_min_quorum(own.min_quorum);
    settings.set_server_stabilization_time_ns(own.server_stabilization_time.count());
    settings.set_create_index(1);
    settings.set_modify_index(1);
    return settings;
}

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

control::AutopilotConfig Server::Core::autopilot_config() const {
    control::AutopilotConfig config = config_.control.autopilot;
    const schema::AutopilotConfiguration settings = stored_or(view(), config);
    config.cleanup_dead_servers = settings.cleanup_dead_servers();
    config.last_contact_threshold = Duration{settings.last_contact_threshold_ns()};
    config.max_trailing_logs = settings.max_trailing_logs();
    config.min_quorum = settings.min_quorum();
    config.server_stabilization_time = Duration{settings.server_stabilization_time_ns()};
    return config;
}

bool Server::Core::answer_own(Step& step, RequestKey key) {
    const schema::Request& request = *requests_.at(key).request;
    const schema::Query& query = request.query();
    if (query.has_events() && !config_.has_event_stream) {
        refuse(step, key,
               {Errc::invalid_argument,
                "event broker not enabled: this server has enable_event_broker = false"});
        return true;
    }
    if (!query.has_autopilot_configuration() && !query.has_gauges()) return false;
    schema::Response response = new_response(request);
    if (query.has_gauges()) {
        schema::GaugeList& list = *response.mutable_gauges();
        add_gauge(list, "nomad.rpc.blocked_queries", parked_.size());
        add_gauge(list, "runtime.buffer_bytes.acl_cache", authoriser_.cached_bytes());
        add_gauge(list, "runtime.buffer_bytes.events", events_.bytes());
        add_gauge(list, "runtime.buffer_bytes.pending_requests", requests_.bytes());
        add_gauge(list, "runtime.buffer_bytes.raft_log", raft_.log().bytes());
        add_gauge(list, "runtime.buffer_bytes.snapshot", snapshots_.held_bytes());
        add_gauge(
            list, "nomad.clock_skew",
            static_cast<std::size_t>(clock_skew_.largest(step.now) / std::chrono::seconds{1}));
        if (leadership_) {
            add_leaders_gauges(list, leadership_->leader);
            add_lock_gauges(list, leadership_->expiries, step.now);
        }
        response.set_index(view().applied_index());
    } else {
        *response.mutable_autopilot_configuration() = stored_or(view(), config_.control.autopilot);
        response.set_index(response.autopilot_configuration().modify_index());
    }
    respond(step, key, std::move(response));
    return true;
}

void Server::Core::tell_health(Step& step, RequestKey key) {
    schema::Response response = new_response(*requests_.at(key).request);
    response.set_index(view().applied_index());
    schema::AutopilotHealth& health = *response.mutable_autopilot_health();
    schema::ServerSettings& settings = *health.mutable_settings();
    settings.set_min_heartbeat_ttl(config_.control.heartbeat_ttl_min.count());
    settings.set_heartbeat_grace(config_.control.heartbeat_grace.count());
    settings.set_failover_heartbeat_ttl(config_.control.heartbeat_failover_ttl.count());
    settings.set_max_heartbeats_per_second(config_.control.heartbeat_rate_max);
    settings.set_job_default_priority(config_.job_bounds.default_priority);
    settings.set_job_max_priority(config_.job_bounds.priority_max);
    settings.set_job_max_count(config_.job_max_count);
    const control::Autopilot& autopilot = leadership_->steering.autopilot();
    int voters = 0;
    int healthy_voters = 0;
    for (const control::SeenServer& seen : seen_servers(group(), step.now)) {
        schema::ServerHealth& one = *health.add_servers();
        const raft::RaftId id{seen.raft_id};
        if (const auto* const known = known_.find(id)) *one.mutable_server() = *known;
        one.mutable_server()->set_raft_id(seen.raft_id);
        const Duration silence = std::max(step.now - seen.heard, Duration{});
        one.set_leader(id == raft_.id());
        one.set_voter(seen.voter);
        one.set_healthy(autopilot.is_healthy(seen, silence));
        one.set_alive(silence < alive_within);
        one.set_last_contact_ns(silence.count());
        one.set_last_term(raft_.term().value());
        one.set_last_index(raft_.last_index().value() -
                           std::min(seen.lacks, raft_.last_index().value()));
        if (one.healthy()) {
            const Instant since = autopilot.healthy_since(seen.raft_id).value_or(step.now);
            one.set_stable_since_ns(step.wall.value() - (step.now - since).count());
        }
        voters += seen.voter ? 1 : 0;
        healthy_voters += seen.voter && one.healthy() ? 1 : 0;
    }
    health.set_healthy(std::ranges::all_of(health.servers(), &schema::ServerHealth::healthy));
    health.set_failure_tolerance(std::max(healthy_voters - (voters / 2 + 1), 0));
    respond(step, key, std::move(response));
}

}  // namespace drover::server
