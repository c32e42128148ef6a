// What a node's host does for CSI: it makes the engine's calls, and gives plugin tasks their
// directories.
#pragma once

#include <memory>
#include <mutex>
#include <vector>

#include "drivers/shared/plugin/driver.hpp"
#include "engine/client/boundary.hpp"
#include "io/grpc/grpc_call.hpp"

namespace drover::agent::volumes {

extern const bool runs_csi_plugins;

class CsiCalls {
public:
    // It may block on a disk. `on_end` is called once, from any thread, unless stop() comes first.
    void start(const client::CallCsiPlugin& call,
               const std::function<void(client::CsiCallEnded)>& on_end);
    void stop();

private:
    std::mutex mutex_;
    std::vector<std::unique_ptr<io::GrpcCall>> calls_;
};

// It lies outside the client's directory, because every release changes the permissions of all
// files there when it starts.
[[nodiscard]] inline std::string csi_directory(const std::string& data_dir) {
    return data_dir + "/csi";
}

// Prepares the socket's directory and that of the mounts, and returns the mounts that the task
// needs.
[[nodiscard]] Result<std::vector<drivers::TaskMount>> prepare_csi_plugin(
    const client::StartTask& start, const std::string& alloc_dir, const std::string& csi_dir,
    std::string_view isolation);

}  // namespace drover::agent::volumes
