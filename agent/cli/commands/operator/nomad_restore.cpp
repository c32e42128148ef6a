#include "agent/cli/commands/operator/nomad_restore.hpp"

#include <iostream>

#include "agent/cli/commands/agent_files.hpp"
#include "agent/migration/nomad_keys.hpp"
#include "engine/views/causes/words.hpp"
#include "io/disk/whole_file.hpp"
#include "io/nomad_snapshot/nomad_snapshot.hpp"

namespace drover::agent::cli {

int restore_nomad_snapshot(const Invocation& invocation) {
    const std::string context = "Error restoring snapshot";
    const auto keys =
        or_fail(merged_config(invocation.flags.values("config")).map(key_conversion), context);
    // The file's bytes are freed before the upload makes another copy of the state.
    const auto cluster = [&] {
        const auto file = or_fail(
            io::read_whole_file(invocation.arguments().front(), std::size_t{2} << 30), context);
        return or_fail(io::read_nomad_snapshot(file, &keys, std::cerr), context);
    }();
    const Reply reply =
        or_fail(invocation.api->put_file("/v1/operator/snapshot", cluster.file()), context);
    if (invocation.flags.on("json")) return print(reply.json);
    const state::Tables& tables = cluster.view.tables();
    std::cout << "Snapshot restored, with "
              << views::counted(std::ssize(tables.of<state::Nodes>()), "node") << ", "
              << views::counted(std::ssize(tables.of<state::Jobs>()), "job") << " and "
              << views::counted(std::ssize(tables.of<state::Allocations>()), "allocation")
              << ".\nNothing is scheduled until you run `drover operator migrate release`.\n";
    return 0;
}

}  // namespace drover::agent::cli
