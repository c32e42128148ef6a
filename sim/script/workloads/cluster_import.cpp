#include "sim/script/workloads/cluster_import.hpp"

#include <algorithm>

#include "engine/base/sometimes.hpp"
#include "engine/client/records/records.hpp"
#include "engine/client/task/task_events.hpp"
#include "engine/migration/adoption.hpp"
#include "engine/state/features.hpp"
#include "sim/script/workloads/backups.hpp"
#include "sim/script/workloads/job_builder.hpp"
#include "sim/script/workloads/rollouts.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

using client::records::StoredAllocation;

constexpr Duration takeover_time_max = std::chrono::seconds{3};

// Nomad has no rolling restarts, quarantines or orphans, and stores neither a start that is under
// way, nor a splay, nor the first of several starts. A simulated volume has no paths of Nomad's.
bool could_be_nomads(const StoredAllocation& stored) {
    const schema::ClientAllocationRecord& record = stored.record;
    const auto is_plain = [](const auto& entry) {
        const schema::ClientTaskRecord& task = entry.second;
        return task.stage() != schema::ClientTaskRecord::ANNOUNCED &&
               task.pending_signals().empty() && task.pending_scripts().empty() &&
               (!task.has_first_start_ns() || task.attempt() <= 1);
    };
    // The record of an allocation is not written again only because its directory is built.
    const bool has_directory =
        record.directory_built() ||
        std::ranges::any_of(stored.tasks, [](const auto& one) { return one.second.attempt() > 0; });
    return stored.job && has_directory && record.rolling_restart().ByteSizeLong() == 0 &&
           !record.orphaned() && record.quarantine_reason().empty() &&
           record.allocation().allocated_resources().shared().volumes().empty() &&
           std::ranges::all_of(stored.tasks, is_plain);
}

void adopt_allocation(migration::Adoption& adoption, const Uuid& id, const StoredAllocation& stored,
                      const state::JobPtr& job) {
    schema::Allocation row = stored.record.allocation();
    row.set_alloc_modify_index(0);  // as in a real takeover
    row.clear_task_states();
    for (const auto& [name, task] : stored.tasks) *row.add_task_states() = task.state();
    row.mutable_deployment_status()->clear_healthy();
    schema::AllocDeploymentStatus verdict = stored.record.deployment_status();
    verdict.clear_canary();  // an earlier takeover may have stored it before the promotion
    if (stored.record.deployment_id() == row.deployment_id())
        row.mutable_deployment_status()->MergeFrom(verdict);
    adoption.add(std::move(row), job, [&](const schema::TaskState& state) {
        const schema::ClientTaskRecord& task = stored.tasks.at(state.task());
        const bool is_delayed = client::events::restart_time(state).has_value();
        const bool is_idle = task.stage() == schema::ClientTaskRecord::IDLE;
        if (is_idle && !is_delayed) return migration::Adoption::Process{};
        if (!task.driver().empty() || !is_delayed)
            return migration::Adoption::Process{{task.driver(), task.handle()}, task.network()};
        // Nomad keeps the handle of a task in its restart delay.
        return migration::Adoption::Process{
            {"imported", handle_text({id, state.task(), task.attempt()})}};
    });
}

template <class Record>
client::StoredBytes edited_record(const client::StoredBytes& bytes, const auto& edit) {
    Record record;
    ENSURE(record.ParseFromString(*bytes));
    edit(record);
    return std::make_shared<const std::string>(record.SerializeAsString());
}

// New servers refuse a node that their state lacks, until an operator runs `node abandon-cluster`.
// That includes one that they have collected before it has ever reached them.
void abandon_while_unknown(World& world, std::uint32_t number, bool has_waited) {
    NodeProcess& node = world.nodes[number];
    const ServerProcess* const server = world.most_advanced();
    if (has_waited && server != nullptr && node.agent_runs()) {
        const state::NodePtr row = server->view().node(node.id());
        if (!row && restore_index_of(*server) > 1) node.requests.abandon_cluster(world);
        if (row && row->status() == "ready" && row->modify_index() > restore_index_of(*server))
            return;
    }
    world.after(std::chrono::seconds{10},
                [number](World& later) { abandon_while_unknown(later, number, true); });
}

}  // namespace

bool ClusterImport::begin(World& world, Duration held_for) {
    const ServerProcess* const server = world.most_advanced();
    if (is_under_way_ || server == nullptr || server->view().feature_level() < state::newest_level)
        return false;
    is_under_way_ = true;
    world.part<Backups>().import_held_state(world, [held_for](World& later) {
        later.part<ClusterImport>().take_over_nodes(later, held_for);
    });
    return true;
}

void ClusterImport::take_over_nodes(World& world, Duration held_for) {
    for (NodeProcess& node : world.nodes) {
        if (world.marks.count("cluster.replaced") > 0)
            abandon_while_unknown(world, node.number(), false);
        if (!node.release().empty()) continue;
        if (node.agent_runs()) {
            world.part<FaultInjector>().kill_agent(
                world, node.number(), node.prng().between(Duration{}, takeover_time_max));
        }
        rewrite_records(world, node);
    }
    world.after(held_for, [](World& later) {
        later.part<Rollouts>().wish(later, hold_request(false), "cluster.released", "");
        later.part<ClusterImport>().is_under_way_ = false;
    });
}

void ClusterImport::rewrite_records(World& world, NodeProcess& node) {
    std::vector<std::pair<std::string, std::string>> durable;
    for (const auto& [key, value] : node.disk.records()) durable.emplace_back(key, *value);
    const auto stored = client::records::read(durable, node.id().raw());
    if (!stored || stored->empty) return;
    if (!world.hardware[world.endpoint_of_node(node.number())].clock.is_exact())
        node.tasks.note_wall_run_limits();
    migration::Adoption::Jobs shared;
    migration::Adoption adoption{node.id(), world.wall(), shared};
    adoption.await_release();
    std::vector<state::JobPtr> jobs;  // `shared` knows them by their addresses
    for (const auto& [id, one] : stored->allocations) {
        if (!could_be_nomads(one) || node.disk.has_damaged(id)) continue;
        const auto job = std::make_shared<schema::Job>();
        ENSURE(job->ParseFromString(*one.job->bytes()));
        shared[job.get()] = one.job;
        adopt_allocation(adoption, id, one, jobs.emplace_back(job));
    }
    auto records = adoption.finish();
    for (const auto& [id, one] : stored->allocations) {
        // A takeover writes the format in which all jobs have records of their own.
        records[client::records::job_key(one.job_name)] = one.job->bytes();
        records[client::records::job_name_key(id)] =
            std::make_shared<const std::string>(one.job_name);
        for (const auto& [name, task] : one.tasks) {
            const auto written = records.find(client::records::task_key(id, name));
            if (written == records.end()) continue;
            // The machine knows a process by the number of its attempt, so that number must stay.
            written->second =
                edited_record<schema::ClientTaskRecord>(written->second, [&](auto& to) {
                    to.set_attempt(task.attempt());
                    to.set_handle_attempt(task.driver().empty() ? task.attempt()
                                                                : task.handle_attempt());
                    if (to.is_adopted()) adopted_.insert({id, name, task.attempt()});
                });
            if (task.state().state() != "dead" || task.state().failed()) continue;
            finished_.insert({id, name, 0});
            if (node.tasks.runs_any_of(id)) SOMETIMES("workloads.finished_hook_adopted");
        }
    }
    // The allocations that were left as they are need their mounts and their last contact.
    client::StoredBytes& agent = records.at(client::records::agent_key());
    agent = edited_record<schema::ClientAgentRecord>(agent, [&](auto& to) {
        to.clear_last_contact_ns();
        const schema::ClientAgentRecord takeover = std::exchange(to, stored->agent);
        to.MergeFrom(takeover);
    });
    for (auto& [key, value] : records) node.disk.preload(key, std::move(value));
}

}  // namespace drover::sim
