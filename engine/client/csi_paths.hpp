// Where a node keeps the sockets and the mounts of CSI plugins. Mounts lie outside the allocations'
// directories, so that removing one of those can never delete a volume's data.
#pragma once

#include <map>
#include <string>

#include "engine/base/percent_encoding.hpp"
#include "engine/base/uuid.hpp"

namespace drover::client {

inline constexpr const char* csi_socket_name = "/csi.sock";

// A task with a root of its own gets this directory mounted, and so must not be able to replace it.
[[nodiscard]] inline std::string csi_socket_directory(const std::string& alloc_dir,
                                                      const Uuid& allocation,
                                                      const std::string& task, bool has_own_root) {
    return alloc_dir + "/" + allocation.text() + (has_own_root ? "/.csi/" : "/") + task;
}

// The directory is the same for all allocations of a plugin, so its mounts outlive an update.
[[nodiscard]] inline std::string csi_plugin_directory(const std::string& csi_dir,
                                                      const std::string& plugin) {
    return csi_dir + "/plugin-" + percent_encoded(plugin);
}

// These three are relative to the plugin's directory.
[[nodiscard]] inline std::string csi_staging_path(const Uuid& volume) {
    return "/staging/" + volume.text();
}
[[nodiscard]] inline std::string csi_target_parent(const Uuid& volume, const Uuid& allocation) {
    return "/per-alloc/" + allocation.text() + "-" + volume.text();
}
[[nodiscard]] inline std::string csi_target_path(const Uuid& volume, const Uuid& allocation) {
    return csi_target_parent(volume, allocation) + "/volume";
}

// The same for one volume, which keeps the paths that Nomad chose if it was taken over.
struct CsiPaths {
    std::string adopted_staging{};
    std::map<std::string, std::string> adopted_targets{};  // by allocation ID

    [[nodiscard]] std::string staging(const Uuid& volume) const {
        return adopted_staging.empty() ? csi_staging_path(volume) : adopted_staging;
    }
    [[nodiscard]] std::string target(const Uuid& volume, const Uuid& allocation) const {
        const auto found = adopted_targets.find(allocation.text());
        return found == adopted_targets.end() ? csi_target_path(volume, allocation) : found->second;
    }
    [[nodiscard]] std::string target_parent(const Uuid& volume, const Uuid& allocation) const {
        const std::string path = target(volume, allocation);
        return path.substr(0, path.rfind('/'));
    }
};

}  // namespace drover::client
