#include "sim/model/tasks/migration.hpp"

#include "engine/base/result.hpp"

namespace drover::sim::task_model {

bool is_source_lookup(const Allocation& allocation, const schema::Request& request) {
    const schema::Query& query = request.query();
    if (query.has_node()) return query.node() == allocation.migration.source_node;
    return query.has_allocation() && query.allocation() == allocation.row->previous_allocation() &&
           request.namespace_() == allocation.row->namespace_();
}

void source_looked_up(Allocation& allocation, const schema::Response& response) {
    Migration& migration = allocation.migration;
    const schema::Allocation& source = response.allocation();
    const std::string &status = source.client_status(), &node = response.node().status();
    if (static_cast<Errc>(response.failure().code()) == Errc::not_found || status == "lost" ||
        status == "unknown" || node == "down" || node == "disconnected" ||
        source.node_id() == allocation.row->node_id())
        migration.is_over = true;
    const auto is_dead = [](const schema::TaskState& task) { return task.state() == "dead"; };
    if ((status == "complete" || status == "failed") &&
        std::ranges::all_of(source.task_states(), is_dead))
        migration.source_node = source.node_id();
}

void data_arriving(Allocation& allocation, std::uint64_t bytes, Instant now) {
    Migration& migration = allocation.migration;
    if (bytes <= migration.bytes) return;
    migration.bytes = bytes;
    migration.advanced_at = now;
}

void judge_fetch(Allocation& allocation, const std::string& source, const std::string& node,
                 StepContext& context) {
    Migration& migration = allocation.migration;
    context.require(Rule::data,
                    allocation.group->ephemeral_disk().migrate() &&
                        source == allocation.row->previous_allocation(),
                    "it fetches data that it does not inherit");
    context.require(Rule::data, node == migration.source_node,
                    "it fetches the data of its predecessor before that has ended");
    context.require(Rule::data, !std::exchange(migration.is_fetching, true),
                    "it fetches its data twice at once");
    if (std::exchange(migration.has_begun, true)) return;
    for (Task& task : allocation.tasks) task.expect_event("Data Migration");
}

void judge_inheritance(Allocation& allocation, const std::string& source, StepContext& context) {
    Migration& migration = allocation.migration;
    if (std::exchange(migration.has_directory, true)) return;
    const schema::EphemeralDisk& disk = allocation.group->ephemeral_disk();
    const bool inherits = disk.sticky() || disk.migrate();
    context.require(Rule::data, source == (inherits ? allocation.row->previous_allocation() : ""),
                    "its directory does not follow its ephemeral_disk block");
    const bool migrates = disk.migrate() && !source.empty() && !migration.is_local;
    if (allocation.may_end(context.now)) return;
    context.require(Rule::data,
                    !migrates || migration.is_over ||
                        context.now >= later(migration.advanced_at, migration_timeout),
                    "it starts without the data of its predecessor, which are within reach");
    for (Task& task : allocation.tasks) {
        if (task.has_ended()) continue;
        if (migrates) task.expect_event("Data Migration");
        task.expect_event("Task Setup");
    }
}

}  // namespace drover::sim::task_model
