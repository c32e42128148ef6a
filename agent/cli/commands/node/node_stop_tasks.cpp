// `node stop-tasks`: ends the tasks on this machine while its agent is stopped.
#include <iostream>

#include "agent/cli/commands/agent_files.hpp"
#include "agent/cli/commands/tables.hpp"
#include "agent/client/stopped_node.hpp"
#include "agent/daemon/purge.hpp"
#include "agent/migration/takeover.hpp"
#include "io/os/file_status.hpp"

namespace drover::agent::cli {
namespace {

void stop_tasks(const Config& config, bool purges) {
    if (is_back_with_nomad(config)) {
        std::cout << "Nomad has run since the takeover, so the tasks are left to it.\n";
        return;
    }
    const std::unique_ptr<StoppedNode> node = or_fail(StoppedNode::open(config), "Error");
    or_fail(node->stop_tasks(std::cout), "Error");
    if (purges) or_fail(node->remove_tasks(), "Error");
}

Result<void> check_server_stopped(const Config& config) {
    const std::string store = config.server_dir() + "/raft/store";
    if (!os::status_of(store)) return {};
    const auto opened = io::RocksStore::open(store);
    if (opened || opened.error().code == Errc::corrupt) return {};
    return fail(Errc::conflict, "stop the agent first: " + opened.error().message);
}

int node_stop_tasks(const Invocation& invocation) {
    const bool purges = invocation.flags.on("purge");
    const Config config = or_fail(config_of_stopped_agent(invocation), "Error");
    if (purges) or_fail(check_server_stopped(config), "Error");
    stop_tasks(config, purges);
    if (purges) or_fail(delete_agent_data(config, std::cout), "Error");
    return 0;
}

}  // namespace

std::vector<Command> node_stop_tasks_commands() {
    return {{.names = {"node stop-tasks"},
             .summary = "Stop the tasks on this machine, whose agent has stopped",
             .help = "The systemd unit drover-tasks runs this when the machine shuts down. Each "
                     "task gets its kill_signal and kill_timeout. Sidecars stop after their main "
                     "tasks, system jobs after other jobs, and CSI plugins last. The next start of "
                     "the agent treats the tasks as failed.",
             .flags = {{"config", true, "configuration of the agent; repeatable"},
                       {"data-dir", true, "data directory of the agent"},
                       {"purge", false,
                        "also remove containers and networks, and delete the agent's data"}},
             .run = node_stop_tasks,
             .uses_api = false}};
}

}  // namespace drover::agent::cli
