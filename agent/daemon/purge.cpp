#include "agent/daemon/purge.hpp"

#include <filesystem>

#include "agent/daemon/data_dir.hpp"
#include "io/os/directory.hpp"
#include "io/os/file_status.hpp"
#include "io/os/files/posix.hpp"

namespace drover::agent {
namespace {

std::vector<std::string> entries_of(const std::string& folder) {
    return os::names_in(folder).value_or(std::vector<std::string>{});
}

// The folder itself may be a mount point.
Result<void> delete_folder(const std::string& folder) {
    const auto status = os::status_of(folder, os::no_follow);
    if (!status || !status->is_directory()) return drivers::remove_tree(folder);
    for (const std::string& name : entries_of(folder)) {
        if (auto removed = drivers::remove_tree(folder + "/" + name); !removed) return removed;
    }
    std::error_code ignored;
    std::filesystem::remove(folder, ignored);
    return {};
}

// After a takeover, data_dir is Drover's own folder in that of Nomad, which keeps the allocations.
std::vector<std::string> own_folders(const Config& config) {
    std::vector<std::string> folders;
    if (config.takes_over) {
        for (const std::filesystem::path own : {config.data_dir, config.server.data_dir}) {
            for (const std::string& name : entries_of(own.parent_path().string())) {
                if (name.starts_with(own.filename().string()))  // also those of earlier takeovers
                    folders.push_back((own.parent_path() / name).string());
            }
        }
        return folders;
    }
    for (const std::string& name : entries_of(config.alloc_dir())) {
        if (Uuid::from_text(name)) folders.push_back(config.alloc_dir() + "/" + name);
    }
    for (const std::string_view name : agent_folders)
        folders.push_back(config.data_dir + "/" + std::string{name});
    return folders;
}

}  // namespace

Result<void> delete_agent_data(const Config& config, std::ostream& progress) {
    if (!config.takes_over && (os::status_of(config.client_dir() + "/state.db") ||
                               os::status_of(config.server_dir() + "/raft/raft.db"))) {
        progress << config.data_dir << " is kept, because it holds Nomad's state.\n";
        return {};
    }
    if (os::status_of(config.data_dir))
        progress << "Deleting " << config.data_dir << " ..." << std::endl;
    for (const std::string& folder : own_folders(config)) {
        if (auto deleted = delete_folder(folder); !deleted) return deleted;
    }
    std::error_code ignored;
    if (entries_of(config.data_dir).empty()) std::filesystem::remove(config.data_dir, ignored);
    for (const std::string& folder :
         {config.data_dir, config.server.data_dir, config.client.state_dir, config.client.alloc_dir,
          config.client.host_volumes_dir}) {
        if (!folder.empty() && !entries_of(folder).empty())
            progress << folder << " is kept, because its files may not be Drover's.\n";
    }
    return {};
}

}  // namespace drover::agent
