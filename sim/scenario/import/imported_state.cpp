// Copies the tables that scheduling needs. See imported_state.hpp.
#include "sim/scenario/import/imported_state.hpp"

#include <algorithm>

#include "engine/schema/entry.pb.h"
#include "engine/schema/periodic_launch.pb.h"
#include "engine/server/snapshots/snapshot.hpp"
#include "engine/state/rules/group_index.hpp"
#include "engine/state/writer.hpp"
#include "sim/scenario/import/allowlist.hpp"

namespace drover::sim {
namespace {

template <class Message>
std::shared_ptr<Message> allowed_copy(const Message& original) {
    auto copy = std::make_shared<Message>(original);
    keep_allowed_fields(*copy);
    return copy;
}

template <class Kind>
void copy_table(const state::Tables& from, state::TableWriter& to) {
    for (const auto& row : from.of<Kind>().all()) to.put<Kind>(allowed_copy(*row));
}

void copy_allocations(const state::StateView& from, Scrubber& scrubber, state::TableWriter& to) {
    // The events of these allocations of each group show how long its tasks take to start.
    constexpr int timed_allocations_max = 8;
    std::map<std::pair<const schema::Job*, std::string>, int> timed;
    std::map<state::AllocationJobKey, state::JobPtr> jobs;
    for (const auto& row : from.allocations()) {
        state::JobPtr& job = jobs[state::job_key_of(*row)];
        if (!job) job = scrubber.job(row->job);
        schema::Allocation copy = row->body.unpack();
        // Scores and events are most of a state. Scores matter only after a disconnection.
        if (!state::indexed_group(job, copy.task_group())->has_disconnect()) copy.clear_metrics();
        const bool is_timed =
            !row->terminal() && ++timed[{job.get(), copy.task_group()}] <= timed_allocations_max;
        for (schema::TaskState& task : *copy.mutable_task_states()) {
            if (task.state() == "running" && !is_timed) task.clear_events();
        }
        // The simulated agent numbers its reports from the start.
        copy.clear_report_sequence();
        copy.clear_service_sequence();
        copy.clear_check_results();
        copy.clear_restart_wish();
        copy.clear_restart_granted();
        keep_allowed_fields(copy);
        to.put_allocation(state::make_allocation_row(copy, job));
    }
}

void copy_evaluations(const state::StateView& from, state::TableWriter& to) {
    for (const auto& row : from.evaluations()) {
        auto copy = allowed_copy(*row);
        if (copy->status() == "blocked") copy->set_status_description("blocked in the snapshot");
        to.put<state::Evaluations>(std::move(copy));
    }
}

raft::ConfState copy_voters(const Backup& backup, state::TableWriter& to) {
    std::vector<std::shared_ptr<schema::ServerInfo>> servers;
    for (const raft::RaftId id : backup.meta.conf.voters)
        servers.push_back(allowed_copy(*backup.view.server(id.value())));
    std::ranges::stable_sort(servers, {}, [](const auto& one) { return one->name(); });
    raft::ConfState conf;
    for (const auto& server : servers) {
        server->set_raft_id(conf.voters.size() + 1);
        server->set_address("10.0.0." + std::to_string(server->raft_id()) + ":4647");
        server->set_region("global");
        server->clear_departure();
        conf.voters.emplace(server->raft_id());
        to.put<state::Servers>(server);
    }
    return conf;
}

}  // namespace

WallTime latest_change(const state::StateView& view) {
    constexpr std::int64_t second = 1'000'000'000;
    constexpr std::int64_t year_2020_s = 1'577'836'800, year_2200_s = 7'258'118'400;
    std::int64_t seconds = 0;
    for (const auto& node : view.nodes()) seconds = std::max(seconds, node->status_updated_at());
    for (const auto& job : view.jobs()) seconds = std::max(seconds, job->submit_time() / second);
    for (const auto& one : view.evaluations())
        seconds = std::max(seconds, one->modify_time() / second);
    for (const auto& row : view.allocations())
        seconds = std::max(seconds, row->body.modify_time() / second);
    return WallTime{(std::clamp(seconds, year_2020_s, year_2200_s) + 1) * second};
}

ImportedStatePtr import_state(const Backup& backup, Scrubber scrubber, bool keeps_hold) {
    const state::Tables& from = backup.view.tables();
    auto tables = std::make_shared<state::Tables>();
    tables->applied_index = from.applied_index;
    state::Changes changes;
    state::TableWriter to{*tables, from.applied_index, changes};
    if (from.feature_level != 0) to.set_feature_level(from.feature_level);
    if (from.scheduler_configuration) {
        auto settings = allowed_copy(*from.scheduler_configuration);
        if (!keeps_hold) settings->clear_held();
        to.set_scheduler_configuration(std::move(settings));
    }
    scrubber.dependencies.learn(backup.view, backup.is_imported);
    for (const auto& job : backup.view.jobs()) to.put<state::Jobs>(scrubber.job(job));
    for (const auto& job : from.of<state::JobVersions>().all())
        to.put<state::JobVersions>(scrubber.job(job));
    copy_allocations(backup.view, scrubber, to);
    copy_evaluations(backup.view, to);
    state::for_each_plain_kind([&]<class Kind>(Kind) {
        if constexpr (Kind::traits.imported == state::Import::copied) copy_table<Kind>(from, to);
    });

    auto result = std::make_shared<ImportedState>();
    for (const auto& node : backup.view.nodes())
        to.put<state::Nodes>(result->nodes.emplace_back(scrubber.node(*node)));
    std::ranges::stable_sort(result->nodes, {}, [](const auto& node) { return node->name(); });
    result->snapshot.meta = {backup.meta.index, backup.meta.term, copy_voters(backup, to)};
    tables->freeze();
    result->view = state::StateView{std::move(tables)};
    result->time = latest_change(result->view);
    result->snapshot.data = std::make_shared<const std::string>(
        server::snapshot_file({{}, result->view, result->snapshot.meta, backup.release}));
    return result;
}

bool is_unreachable(const schema::Node& node) {
    return node.status() == "down" || node.status() == "disconnected";
}

bool ImportedState::is_steady(const Uuid& allocation) const {
    const auto row = view.allocation(allocation);
    if (!row || row->terminal() || row->client_status != state::ClientStatus::running) return false;
    if (row->body.job_restart() != 0 || row->body.desired_transition().migrate()) return false;
    const state::JobKey key = state::job_of(*row);
    const auto job = view.job(key);
    const auto node = view.node(row->node_id);
    if (!job || job->stop() || job->version() != row->body.job_version()) return false;
    if (!node || node->has_drain_strategy()) return false;
    if (const auto latest = view.latest_deployment(key); latest && latest->status() == "running")
        return false;
    const schema::TaskGroup& group = *state::indexed_group(row->job, row->body.task_group());
    return group.max_run_duration() == 0 &&
           std::ranges::none_of(group.tasks(), &schema::Task::has_schedule);
}

}  // namespace drover::sim
