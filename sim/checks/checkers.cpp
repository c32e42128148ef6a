#include "sim/checks/checkers.hpp"

#include <string>
#include <variant>

#include "sim/checks/raft/durable_votes.hpp"
#include "sim/checks/raft/entry_levels.hpp"
#include "sim/checks/service_catalog.hpp"
#include "sim/scenario/import/imported_state.hpp"
#include "sim/script/workloads/history.hpp"
#include "sim/script/workloads/list_readers.hpp"
#include "sim/script/workloads/workload.hpp"
#include "sim/world/world.hpp"

namespace drover::sim {
namespace {

std::string name(const ServerProcess& server) {
    return "server " + std::to_string(server.number() + 1) + " ";
}

}  // namespace

void Checkers::server_started(World& world, const ServerProcess& server) {
    standings_.resize(world.servers.size());
    standings_[server.number()].reset();
    if (world.scenario.checks.raft) raft_.server_started(server);
    if (world.scenario.checks.raft) protocol_.server_started(world, server);
}

bool Checkers::stands_as_before(const ServerProcess& server) {
    const raft::Raft* const member = server.consensus();
    if (member == nullptr) return false;
    const Standing now{member->term(), member->commit_index(), server.view().applied_index(),
                       member->leads()};
    std::optional<Standing>& before = standings_[server.number()];
    if (before == now) return true;
    before = now;
    return false;
}

void Checkers::step_begins(World& world, const ServerProcess& server,
                           std::span<const server::Input> inputs) {
    if (world.scenario.checks.raft) protocol_.step_begins(world, server, inputs);
}

void Checkers::server_stepped(World& world, const ServerProcess& server,
                              const std::vector<server::Effect>& effects) {
    const bool unchanged = stands_as_before(server);
    if (world.scenario.checks.raft && !unchanged) raft_.server_stepped(world, server);
    if (world.scenario.checks.raft) protocol_.step_ended(world, server, effects);
    if (unchanged) return;
    if (world.scenario.checks.digest) state_.server_stepped(world, server);
    placement_.server_stepped(world, server);
    job_changes_.server_stepped(world, server);
    variable_keys_.server_stepped(world, server);
    if (&server == world.most_advanced()) rolling_restarts_.follow_failures(server.view());
}

void Checkers::log_written(World& world, const ServerProcess& server, const raft::WriteLog& write) {
    if (world.scenario.checks.raft) raft_.log_written(world, server, write);
    // Another release lays out its disk as it likes.
    if (world.scenario.checks.raft && write.hard && server.release().empty()) {
        world.judge("election-safety");
        const std::string fault = changed_vote(server.disk(), *write.hard);
        if (!fault.empty()) world.fail("election-safety", name(server) + fault);
    }
    check_entry_levels(world, server, write);
    job_changes_.log_written(server, write);
    placement_.log_written(write);
}

void Checkers::message_sent(World& world, const ServerProcess& server,
                            const server::PeerMessage& message) {
    if (const auto* const told = std::get_if<raft::Message>(&message)) {
        if (!world.scenario.checks.raft) return;
        protocol_.message_sent(world, server, *told);
        if (!server.release().empty()) return;
        const std::string fault = unsynced_claim(server.disk(), *told);
        if (!fault.empty()) world.fail("durable", name(server) + fault);
    } else if (const auto* part = std::get_if<server::SnapshotPart>(&message)) {
        snapshot_part_sent(world, *part);
    } else if (std::holds_alternative<server::ForwardedRequest>(message)) {
        world.marks.add("server.request.forwarded");
    } else if (std::holds_alternative<server::PlanRequest>(message)) {
        world.marks.add("plan.asked");
    } else if (std::holds_alternative<server::PlanResponse>(message)) {
        world.marks.add("plan.answered");
    }
}

// A further round that does not begin with the file's first byte goes on where an earlier one
// stopped.
void Checkers::snapshot_part_sent(World& world, const server::SnapshotPart& part) {
    if (part.offset == 0) world.marks.add("raft.snapshot.sent");
    std::uint64_t& round = snapshot_rounds_[part.announcement.to];
    if (round != 0 && part.round > round && part.offset > 0)
        world.marks.add("raft.snapshot.resumed");
    round = part.round;
}

// The checkers' records describe a log that no longer exists.
void Checkers::servers_replaced(World& /*world*/) {
    Checkers fresh;
    fresh.task_order_ = std::move(task_order_);
    *this = fresh;
}

void Checkers::write_acknowledged(World& world, const schema::Response& response) {
    world.marks.add("write.acknowledged");
    if (world.scenario.checks.durable && world.scenario.checks.raft) {
        durability_.write_acknowledged(world, response, raft_.committed());
    }
}

void Checkers::task_started(World& world, const NodeProcess& node,
                            const schema::Allocation& allocation, const client::TaskKey& key) {
    if (world.scenario.has_job_files) task_order_.task_started(world, node, key);
    placement_.task_started(world, node, allocation, key);
}

void Checkers::task_ended(World& world, const NodeProcess& node, const client::TaskKey& key,
                          const client::ExitStatus& status) {
    if (world.scenario.has_job_files) task_order_.task_ended(key);
    if (!world.scenario.checks.imported_tasks || status.exit_code == 0) return;
    const ImportedState& imported = *world.scenario.cluster.state;
    world.judge("imported-tasks");
    if (!imported.is_steady(key.allocation)) return;
    const std::string allocation{imported.view.allocation(key.allocation)->body.name()};
    world.fail("imported-tasks",
               "task " + key.task + " of " + allocation + " was stopped on " + node.name());
}

void Checkers::poll(World& world) {
    drains_.check(world);
    rolling_restarts_.check(world);
    liveness_.check(world);
    causes_.check(world);
    check_catalog(world);
    world.part<ListReaders>().check(world);
}

void Checkers::finish(World& world) {
    placement_.finish(world);
    check_summaries(world);
    // Only a world that was given the time to come to rest owes every server every entry.
    if (world.scenario.checks.durable && !world.scenario.swarm.unlimited) durability_.finish(world);
    if (!world.scenario.checks.linearizable) return;
    for (const auto& [key, operations] : world.part<Workload>().histories()) {
        world.judge("linearizable");
        const auto verdict = check_register(operations);
        if (world.omits("long-histories", verdict.exhausted))
            world.marks.add("history.search.exhausted");
        if (verdict.linearizable) continue;
        world.fail("linearizable", "register-" + std::to_string(key) + ": " + verdict.anomaly);
    }
}

}  // namespace drover::sim
