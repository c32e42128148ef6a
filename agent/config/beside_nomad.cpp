#include "agent/config/beside_nomad.hpp"

#include "io/os/file_status.hpp"

namespace drover::agent {

void place_beside_nomad(Config& config) {
    const std::string own = config.data_dir + "/" + takeover_folder;
    if (config.dev_mode || (!config.takes_over && !os::status_of(own))) return;
    ClientBlock& client = config.client;
    for (const auto& [path, name] : {std::pair{&client.alloc_dir, "/alloc"},
                                     {&client.plugin_dir, "/plugins"},
                                     {&client.host_volumes_dir, "/host_volumes"},
                                     {&client.host_volume_plugin_dir, "/host_volume_plugins"},
                                     {&client.common_plugin_dir, "/common_plugins"}}) {
        if (path->empty()) *path = config.data_dir + name;
    }
    config.takes_over = true;
    config.nomad_client_dir = config.client_dir();
    config.data_dir = own;
    client.state_dir.clear();
    if (!config.server.data_dir.empty()) config.server.data_dir.append("/").append(takeover_folder);
}

}  // namespace drover::agent
