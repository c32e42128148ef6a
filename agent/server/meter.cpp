// Maps requests and Raft events to Nomad's metric names. See meter.hpp.
#include "agent/server/meter.hpp"

#include "engine/schema/objects/declarations.hpp"
#include "engine/schema/request.pb.h"
#include "engine/server/server.hpp"
#include "io/runtime/clock.hpp"

namespace drover::agent::metrics {
namespace {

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
    const auto prepare = [this](const schema::OneofFields& fields, std::vector<OfRequest>& table) {
        for (const auto* const field : fields) {
            const schema::CallOptions& names = field->options().GetExtension(schema::call);
            if (names.rate() == "-") continue;
            const auto number = static_cast<std::size_t>(field->number());
            table.resize(std::max(table.size(), number + 1));
            table[number].rate = &counter("nomad.rpc." + names.rate());
            if (!names.timer().empty()) table[number].timer = &timer("nomad." + names.timer());
        }
    };
    prepare(schema::write_fields(), writes_);
    prepare(schema::query_fields(), queries_);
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
