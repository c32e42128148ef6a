// See nomad_restore.hpp.
#include "agent/cli/commands/operator/nomad_restore.hpp"

#include <iostream>

#include "agent/config/beside_nomad.hpp"
#include "agent/migration/nomad_keys.hpp"
#include "engine/views/causes/words.hpp"
#include "io/disk/whole_file.hpp"
#include "io/nomad_snapshot/nomad_snapshot.hpp"

namespace drover::agent::cli {

Result<Config> merged_config(const std::vector<std::string>& paths) {
    Config config;
    for (const std::string& path : paths) {
        if (auto merged = merge_path(config, path); !merged) return tl::unexpected{merged.error()};
    }
    return config;
}

Result<Config> config_of_stopped_agent(const Invocation& invocation) {
    auto config = merged_config(invocation.flags.values("config"));
    if (!config) return config;
    if (const std::string* const folder = invocation.flags.value("data-dir"))
        config->data_dir = *folder;
    if (config->data_dir.empty())
        return fail(Errc::invalid_argument, "name the agent's data_dir with -config or -data-dir");
    place_beside_nomad(*config);
    return config;
}

int restore_nomad_snapshot(const Invocation& invocation) {
    const auto failed = [](const Error& error) {
        return report_error("Error restoring snapshot: " + error.message);
    };
    const auto keys = merged_config(invocation.flags.values("config")).map(key_conversion);
    if (!keys) return failed(keys.error());
    const auto cluster = io::read_whole_file(invocation.arguments().front(), std::size_t{2} << 30)
                             .and_then([&](const std::string& file) {
                                 return io::read_nomad_snapshot(file, &*keys, std::cerr);
                             });
    if (!cluster) return failed(cluster.error());
    const auto reply = invocation.api->put_file("/v1/operator/snapshot", cluster->file());
    if (!reply) return failed(reply.error());
    if (invocation.flags.on("json")) return print(reply->json);
    const state::Tables& tables = cluster->view.tables();
    std::cout << "Snapshot restored, with "
              << views::counted(std::ssize(tables.of<state::Nodes>()), "node") << ", "
              << views::counted(std::ssize(tables.of<state::Jobs>()), "job") << " and "
              << views::counted(std::ssize(tables.of<state::Allocations>()), "allocation")
              << ".\nNothing is scheduled until you run `drover operator migrate release`.\n";
    return 0;
}

}  // namespace drover::agent::cli
