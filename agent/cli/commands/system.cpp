// `system gc` and `system reconcile summaries`: cluster-wide maintenance.
#include "agent/cli/command.hpp"
#include "agent/cli/commands/tables.hpp"

namespace drover::agent::cli {
namespace {

using schema::JsonValue;

int system_gc(const Invocation& invocation) {
    or_fail(invocation.api->put("/v1/system/gc", JsonValue{}),
            "Error running system garbage-collection");
    return 0;
}

int system_reconcile_summaries(const Invocation& invocation) {
    or_fail(invocation.api->put("/v1/system/reconcile/summaries", JsonValue{}),
            "Error reconciling job summaries");
    return 0;
}

}  // namespace

std::vector<Command> system_commands() {
    return {
        {.names = {"system gc"},
         .usage = "",
         .summary = "Run garbage collection now, ignoring the age thresholds",
         .help = "The command removes dead jobs, terminal evaluations, allocations and "
                 "deployments, and nodes that are down. In a large cluster, garbage collection "
                 "continues after the command returns.",
         .run = system_gc},
        {.names = {"system reconcile summaries"},
         .usage = "",
         .summary = "Recompute the summaries of all jobs",
         .run = system_reconcile_summaries},
    };
}

}  // namespace drover::agent::cli
