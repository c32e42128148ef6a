// Maps requests and Raft events to Nomad's metric names. See meter.hpp.
#include "agent/server/meter.hpp"

#include <span>

#include "engine/schema/request.pb.h"
#include "engine/server/server.hpp"
#include "io/runtime/clock.hpp"

namespace drover::agent::metrics {
namespace {

// Nomad's metric names for one request type: "nomad.rpc." + rate and "nomad." + timer.
struct RequestNames {
    int field;
    std::string_view rate, timer;
};

constexpr RequestNames names_of_writes[]{
    {schema::Request::kRegisterJob, "job.write", "job.register"},
    {schema::Request::kDeregisterJob, "job.write", "job.deregister"},
    {schema::Request::kRestartJob, "job.write", "job.restart"},
    {schema::Request::kCreateHostVolume, "host_volume.write", "host_volume.create"},
    {schema::Request::kRegisterHostVolume, "host_volume.write", "host_volume.register"},
    {schema::Request::kDeleteHostVolume, "host_volume.write", "host_volume.delete"},
    {schema::Request::kDeleteVolumeClaim, "host_volume.write", "host_volume.delete_claim"},
    {schema::Request::kReportHostVolumes, "host_volume.write", "host_volume.report"},
    {schema::Request::kCsi, "csi_volume.write", "volume.request"},
    {schema::Request::kReportCsi, "csi_volume.write", "volume.report"},
    {schema::Request::kChangeRegion, "region.write", "region.replicate"},
    {schema::Request::kSetAuthority, "region.write", "region.set_authority"},
    {schema::Request::kAdvanceDeployment, "deployment.write", "deployment.run"},
    {schema::Request::kEvaluateJob, "job.write", "job.evaluate"},
    {schema::Request::kPlanJob, "job.write", "job.plan"},
    {schema::Request::kDispatchJob, "job.write", "job.dispatch"},
    {schema::Request::kRevertJob, "job.write", "job.revert"},
    {schema::Request::kSetJobStability, "job.write", "job.stable"},
    {schema::Request::kScaleJob, "job.write", "job.scale"},
    {schema::Request::kTagJobVersion, "job.write", "job.tag_version"},
    {schema::Request::kForcePeriodicJob, "periodic.write", "periodic.force"},
    {schema::Request::kStopAllocation, "alloc.write", "alloc.stop"},
    {schema::Request::kRegisterNode, "node.write", "client.register"},
    {schema::Request::kUpdateNodeStatus, "node.write", "client.update_status"},
    {schema::Request::kUpdateNodeEligibility, "node.write", "client.update_eligibility"},
    {schema::Request::kUpdateNodeDrain, "node.write", "client.update_drain"},
    {schema::Request::kUpdateAllocations, "node.write", "client.update_alloc"},
    {schema::Request::kFenceNode, "node.write", "client.fence"},
    {schema::Request::kPurgeNode, "node.write", "client.deregister"},
    {schema::Request::kEvaluateNode, "node.write", "client.evaluate"},
    {schema::Request::kUpdateDeployment, "deployment.write", ""},
    {schema::Request::kDeleteEvaluations, "eval.write", "eval.delete"},
    {schema::Request::kUpsertNodePool, "node_pool.write", "node_pool.upsert_node_pools"},
    {schema::Request::kDeleteNodePool, "node_pool.write", "node_pool.delete_node_pools"},
    {schema::Request::kUpsertNamespace, "namespace.write", "namespace.upsert_namespaces"},
    {schema::Request::kDeleteNamespace, "namespace.write", "namespace.delete_namespaces"},
    {schema::Request::kChangeAcl, "acl.write", ""},
    {schema::Request::kChangeVariable, "variables.write", "variables.apply"},
    {schema::Request::kChangeRootKey, "keyring.write", ""},
    {schema::Request::kRemoveService, "service_registration.write",
     "service_registration.delete_id"},
    {schema::Request::kSetSchedulerConfiguration, "operator.write", ""},
    {schema::Request::kChangeAutopilot, "operator.write", ""},
    {schema::Request::kRemovePeer, "operator.write", ""},
    {schema::Request::kTransferLeadership, "operator.write", ""},
    {schema::Request::kCollectGarbage, "system.write", ""},
    {schema::Request::kReconcileSummaries, "system.write", ""},
};

constexpr RequestNames names_of_queries[]{
    {schema::Query::kListJobs, "job.list", "job.list"},
    {schema::Query::kJob, "job.read", "job.get_job"},
    {schema::Query::kJobAllocations, "job.list", "job.allocations"},
    {schema::Query::kJobEvaluations, "job.list", "job.evaluations"},
    {schema::Query::kJobDeployments, "job.list", "job.deployments"},
    {schema::Query::kJobLatestDeployment, "job.read", "job.latest_deployment"},
    {schema::Query::kJobVersions, "job.read", "job.get_job_versions"},
    {schema::Query::kJobSummary, "job.read", "job_summary.get_job_summary"},
    {schema::Query::kJobScale, "job.read", "job.scale_status"},
    {schema::Query::kJobSubmission, "job.read", "job.get_job_submission"},
    {schema::Query::kJobServices, "job.list", "job.get_service_registrations"},
    {schema::Query::kView, "view.read", "view.get"},
    {schema::Query::kJobStatuses, "job.list", "job.statuses"},
    {schema::Query::kListNodes, "node.list", "client.list"},
    {schema::Query::kNode, "node.read", "client.get_node"},
    {schema::Query::kNodeAllocations, "node.list", "client.get_allocs"},
    {schema::Query::kNodeWork, "node.list", "client.get_client_allocs"},
    {schema::Query::kListAllocations, "alloc.list", "alloc.list"},
    {schema::Query::kAllocation, "alloc.read", "alloc.get_alloc"},
    {schema::Query::kListEvaluations, "eval.list", "eval.list"},
    {schema::Query::kEvaluation, "eval.read", "eval.get_eval"},
    {schema::Query::kEvaluationAllocations, "eval.list", "eval.allocations"},
    {schema::Query::kListDeployments, "deployment.list", "deployment.list"},
    {schema::Query::kDeployment, "deployment.read", "deployment.get_deployment"},
    {schema::Query::kDeploymentAllocations, "deployment.list", "deployment.allocations"},
    {schema::Query::kListNodePools, "node_pool.list", "node_pool.list"},
    {schema::Query::kNodePool, "node_pool.read", "node_pool.get_node_pool"},
    {schema::Query::kListNamespaces, "namespace.list", "namespace.list_namespace"},
    {schema::Query::kNamespace, "namespace.read", "namespace.get_namespace"},
    {schema::Query::kListScalingPolicies, "scaling.list", "scaling.list_policies"},
    {schema::Query::kScalingPolicy, "scaling.read", "scaling.get_policy"},
    {schema::Query::kListAclPolicies, "acl.list", "acl.list_policies"},
    {schema::Query::kAclPolicy, "acl.read", "acl.get_policy"},
    {schema::Query::kListAclRoles, "acl.list", "acl.list_roles"},
    {schema::Query::kListAclTokens, "acl.list", "acl.list_tokens"},
    {schema::Query::kAclToken, "acl.read", "acl.get_token"},
    {schema::Query::kListVariables, "variables.list", "variables.list"},
    {schema::Query::kVariable, "variables.read", "variables.read"},
    {schema::Query::kListRootKeys, "keyring.list", "keyring.list"},
    {schema::Query::kListServices, "service_registration.list", "service_registration.list"},
    {schema::Query::kService, "service_registration.read", "service_registration.get_service"},
    {schema::Query::kFuzzySearch, "search.list", "search.fuzzy_search"},
    {schema::Query::kLeader, "status.read", ""},
    {schema::Query::kRaftConfiguration, "operator.read", ""},
    {schema::Query::kSchedulerConfiguration, "operator.read", ""},
    {schema::Query::kAutopilotConfiguration, "operator.read", ""},
};

// Nomad times three layers of a snapshot. Drover has one step, and reports it under all three
// names.
constexpr const char* snapshot_timers[]{"nomad.fsm.persist", "raft.snapshot.persist",
                                        "raft.snapshot.takeSnapshot"};
constexpr std::uint32_t timed_workers_max = 1024;

const char* role_counter(raft::Role role) {
    if (role == raft::Role::leader) return "raft.state.leader";
    return role == raft::Role::follower ? "raft.state.follower" : "raft.state.candidate";
}

}  // namespace

ServerMeter::ServerMeter(Intervals intervals) : intervals_{intervals} {
    const auto prepare = [this](std::span<const RequestNames> all, std::vector<OfRequest>& table) {
        for (const RequestNames& names : all) {
            const auto field = static_cast<std::size_t>(names.field);
            table.resize(std::max(table.size(), field + 1));
            table[field].rate = &counter("nomad.rpc." + std::string{names.rate});
            if (!names.timer.empty())
                table[field].timer = &timer("nomad." + std::string{names.timer});
        }
    };
    prepare(names_of_writes, writes_);
    prepare(names_of_queries, queries_);
    for (const std::string type : {"service", "batch", "system", "sysbatch"})
        plans_[type] = &timer("nomad.worker.invoke_scheduler." + type);
    for (const raft::Role role : {raft::Role::follower, raft::Role::candidate, raft::Role::leader})
        counter(role_counter(role));
    for (const char* const name : snapshot_timers) timer(name);
}

Series& ServerMeter::counter(const std::string& name) {
    return series_.try_emplace(name, name, Series::Kind::counter, intervals_).first->second;
}

Series& ServerMeter::timer(const std::string& name) {
    return series_.try_emplace(name, name, Series::Kind::timer, intervals_).first->second;
}

Series* ServerMeter::received(const schema::Request& request, Instant now) {
    if (request.authentication().vouched().server()) return nullptr;  // an internal request
    requests_.add(now);
    const bool is_query = request.has_query();
    if (is_query) all_queries_.add(now);
    const std::vector<OfRequest>& table = is_query ? queries_ : writes_;
    const auto field = is_query ? static_cast<std::size_t>(request.query().kind_case())
                                : static_cast<std::size_t>(request.body_case());
    if (field >= table.size() || table[field].rate == nullptr) return nullptr;
    table[field].rate->add(now);
    return table[field].timer;
}

ServerMeter::Write ServerMeter::appended(const raft::WriteLog& write, Instant now) {
    if (leads() && !write.entries.empty()) {
        entries_.add(now, static_cast<double>(write.entries.size()));
        last_dispatched_.store(write.entries.size(), std::memory_order_relaxed);
        uncommitted_.emplace_back(write.entries.back().index, now);
    }
    return {leads(), step_began_, now};
}

void ServerMeter::written(const Write& write, Instant now) {
    (write.of_leader ? leaders_writes_ : followers_writes_).add_since(write.began, now);
    if (!write.of_leader) followers_appends_.add_since(write.step_began, now);
}

void ServerMeter::saved_snapshot(Instant began, Instant now) {
    for (const char* const name : snapshot_timers) series_.at(name).add_since(began, now);
}

void ServerMeter::stepped(const server::Server& engine) {
    constexpr auto relaxed = std::memory_order_relaxed;
    const Instant now = io::now();
    const raft::Raft& raft = engine.raft();
    step_began_ = raft.now();
    steps_.stepped(engine, now);
    if (const raft::Role before = raft_.role.load(relaxed); before != raft.role()) {
        const std::string name = role_counter(raft.role());
        if (name != role_counter(before)) series_.at(name).add(raft.now());
        raft_.role = raft.role();
        uncommitted_.clear();
    }
    while (!uncommitted_.empty() && uncommitted_.front().first <= raft.commit_index()) {
        commit_time_.add_since(uncommitted_.front().second, now);
        uncommitted_.pop_front();
    }
    const std::uint64_t committed = raft.commit_index().value() - raft_.commit.load(relaxed);
    if (committed != 0) last_committed_.store(committed, relaxed);
    raft_.term.store(raft.term().value(), relaxed);
    raft_.commit.store(raft.commit_index().value(), relaxed);
    raft_.applied.store(raft.applied_index().value(), relaxed);
    raft_.last.store(raft.last_index().value(), relaxed);
    raft_.last_term.store(raft.term_at(raft.last_index()).value_or(raft::Term{}).value(), relaxed);
    raft_.voters.store(raft.conf().voters.size(), relaxed);
    if (raft.leader()) raft_.last_contact.store(raft.last_contact(), relaxed);
}

void ServerMeter::plan_requested(std::uint32_t worker, EvaluationPtr evaluation) {
    if (worker >= timed_workers_max) return;
    const std::lock_guard lock{planning_mutex_};
    requested_[worker] = {std::move(evaluation), io::now()};
}

void ServerMeter::began_plan(std::uint32_t worker, const EvaluationPtr& evaluation, Instant now) {
    const std::lock_guard lock{planning_mutex_};
    planning_.insert(worker);
    const auto found = requested_.find(worker);
    if (found == requested_.end() || found->second.first != evaluation) return;
    waits_for_index_.add_since(found->second.second, now);
    requested_.erase(found);
}

void ServerMeter::ended_plan(std::uint32_t worker, const std::string& type, Instant began) {
    const Instant now = io::now();
    if (const auto found = plans_.find(type); found != plans_.end())
        found->second->add_since(began, now);
    steps_.plan_arrived(now);
    const std::lock_guard lock{planning_mutex_};
    planning_.erase(worker);
}

bool ServerMeter::is_planning(std::uint32_t worker) const {
    const std::lock_guard lock{planning_mutex_};
    return planning_.contains(worker);
}

void ServerMeter::report(Instant now, Duration age, Report& to) const {
    const auto add = [&to](const char* name, std::uint64_t value) {
        to.gauges.push_back({name, static_cast<double>(value)});
    };
    add("raft.appliedIndex", raft_.applied);
    add("state.snapshotIndex", raft_.applied);
    add("raft.lastIndex", raft_.last);
    if (leads()) {
        add("raft.peers", raft_.voters);
        add("raft.leader.dispatchNumLogs", last_dispatched_);
        add("raft.commitNumLogs", last_committed_);
    }
    steps_.report(now, age, to);
    for (const auto& [name, series] : series_) series.report(now, age, to);
}

}  // namespace drover::agent::metrics
