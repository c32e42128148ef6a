#include "engine/server/members/autopilot_answers.hpp"

#include <algorithm>

#include "engine/schema/request.pb.h"

namespace drover::server {
namespace {

// A server that has been silent for longer than this is shown as failed.
constexpr Duration alive_within = std::chrono::seconds{5};

}  // namespace

schema::AutopilotConfiguration autopilot_settings(const state::StateView& view,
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

control::AutopilotConfig autopilot_config(const state::StateView& view,
                                          control::AutopilotConfig own) {
    const schema::AutopilotConfiguration settings = autopilot_settings(view, own);
    own.cleanup_dead_servers = settings.cleanup_dead_servers();
    own.last_contact_threshold = Duration{settings.last_contact_threshold_ns()};
    own.max_trailing_logs = settings.max_trailing_logs();
    own.min_quorum = settings.min_quorum();
    own.server_stabilization_time = Duration{settings.server_stabilization_time_ns()};
    return own;
}

schema::AutopilotHealth autopilot_health(const Step& step, const Group& group, const Config& config,
                                         const control::Autopilot& autopilot) {
    const raft::Raft& raft = group.raft;
    schema::AutopilotHealth health;
    schema::ServerSettings& settings = *health.mutable_settings();
    settings.set_min_heartbeat_ttl(config.control.heartbeat_ttl_min.count());
    settings.set_heartbeat_grace(config.control.heartbeat_grace.count());
    settings.set_failover_heartbeat_ttl(config.control.heartbeat_failover_ttl.count());
    settings.set_max_heartbeats_per_second(config.control.heartbeat_rate_max);
    settings.set_job_default_priority(config.job_bounds.default_priority);
    settings.set_job_max_priority(config.job_bounds.priority_max);
    settings.set_job_max_count(config.job_max_count);
    int voters = 0;
    int healthy_voters = 0;
    for (const control::SeenServer& seen : seen_servers(group, step.now)) {
        schema::ServerHealth& one = *health.add_servers();
        const raft::RaftId id{seen.raft_id};
        if (const auto* const known = group.known.find(id)) *one.mutable_server() = *known;
        one.mutable_server()->set_raft_id(seen.raft_id);
        const Duration silence = std::max(step.now - seen.heard, Duration{});
        one.set_leader(id == raft.id());
        one.set_voter(seen.voter);
        one.set_healthy(autopilot.is_healthy(seen, silence));
        one.set_alive(silence < alive_within);
        one.set_last_contact_ns(silence.count());
        one.set_last_term(raft.term().value());
        one.set_last_index(raft.last_index().value() -
                           std::min(seen.lacks, raft.last_index().value()));
        if (one.healthy()) {
            const Instant since = autopilot.healthy_since(seen.raft_id).value_or(step.now);
            one.set_stable_since_ns(step.wall.value() - (step.now - since).count());
        }
        voters += seen.voter ? 1 : 0;
        healthy_voters += seen.voter && one.healthy() ? 1 : 0;
    }
    health.set_healthy(std::ranges::all_of(health.servers(), &schema::ServerHealth::healthy));
    health.set_failure_tolerance(std::max(healthy_voters - (voters / 2 + 1), 0));
    return health;
}

}  // namespace drover::server
