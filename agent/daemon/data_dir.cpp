// Creates the data directory and restricts its permissions. See data_dir.hpp.
#include "agent/daemon/data_dir.hpp"

#include <algorithm>
#include <filesystem>
#include <vector>

#include "agent/client/disk/disk_reserve.hpp"
#include "agent/log/log.hpp"
#include "drivers/shared/alloc_dir/alloc_dir.hpp"
#include "io/disk/durable_file.hpp"
#include "io/disk/private_file.hpp"
#include "io/os/file_status.hpp"

namespace drover::agent {
namespace {

namespace fs = std::filesystem;

// Whether the directory holds only the agent's files. The agent must not change the permissions of
// a shared directory, such as a user's home.
bool holds_only_agent_files(const fs::path& data_dir) {
    std::error_code error;
    const fs::directory_iterator entries{data_dir, error};
    return !error && std::all_of(begin(entries), end(entries), [&](const auto& entry) {
        return std::ranges::count(agent_folders, entry.path().filename().string()) != 0;
    });
}

void restrict_directory(const fs::path& folder, bool passage) {
    const auto status = os::status_of(folder.string());
    if (!status) return;
    const unsigned mode = status->mode & (passage ? 0711U : 0700U);
    if (mode == status->mode || os::set_mode(folder.string(), mode)) return;
    log(LogLevel::warn, "agent",
        folder.string() + ": other users may list it; make it belong to the agent's user");
}

}  // namespace

std::string warn_of_nomad_state(const std::string& server_dir) {
    const fs::path raft = fs::path{server_dir} / "raft";
    std::error_code error;
    if (!fs::exists(raft / "raft.db", error) || fs::exists(raft / "store", error)) return {};
    return (raft / "raft.db").string() +
           " is the state of a Nomad server, which Drover does not read: this server begins "
           "without its jobs. Start the agent with -take-over, and restore a snapshot of Nomad";
}

Result<void> prepare_data_dir(const Config& config) {
    const fs::path data_dir{config.data_dir};
    std::vector<fs::path> folders{data_dir};
    if (config.client.enabled) {
        use_disk_reserve(config.client_dir());
        folders.insert(folders.end(), {config.client_dir(), config.alloc_dir()});
    }
    for (const fs::path& folder : folders) {
        if (auto created = io::make_directories(folder); !created) return created;
    }
    if (const std::string warning = warn_of_nomad_state(config.server_dir());
        config.server.enabled && !warning.empty()) {
        log(LogLevel::warn, "agent", warning);
    }
    // Adopted tasks may reach their folders as any user.
    const bool passage = config.takes_over || drivers::close_allocations(config.alloc_dir());
    restrict_directory(config.alloc_dir(), passage);
    if (holds_only_agent_files(data_dir)) restrict_directory(data_dir, passage);
    std::error_code error;
    for (const fs::path& part : {fs::path{config.server_dir()}, fs::path{config.client_dir()}}) {
        if (!fs::is_directory(part, error)) continue;
        if (auto closed = io::make_tree_private(part); !closed) {
            log(LogLevel::warn, "agent", closed.error().message);
        }
    }
    return {};
}

}  // namespace drover::agent
