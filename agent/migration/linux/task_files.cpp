#include "agent/migration/task_files.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <filesystem>

#include "agent/client/artifacts/artifacts.hpp"
#include "agent/client/identity/identity_files.hpp"
#include "agent/client/templates/saved_values.hpp"
#include "agent/client/templates/task_origin.hpp"
#include "agent/client/volumes/csi_host.hpp"
#include "drivers/shared/alloc_dir/alloc_dir.hpp"
#include "engine/client/csi_paths.hpp"
#include "engine/client/task/task_identities.hpp"
#include "io/os/file.hpp"
#include "io/os/file_status.hpp"

namespace drover::agent {
namespace {

Result<void> link_folder(const std::filesystem::path& link, const std::string& target) {
    if (auto made = drivers::make_directories(link.parent_path()); !made) return made;
    if (::symlink(target.c_str(), link.c_str()) == 0 || errno == EEXIST) return {};
    return drivers::fail_errno("cannot create", link.string(), errno);
}

// A running plugin sees Nomad's folders, so Drover's become links to them.
Result<void> link_plugin_folders(const Config& config, const client::StartTask& start) {
    const schema::TaskCSIPluginConfig& plugin = start.task->csi_plugin_config();
    const std::string theirs = config.nomad_client_dir + "/csi/";
    auto linked = link_folder(client::csi_socket_directory(config.alloc_dir(), start.key.allocation,
                                                           start.key.task, true),
                              theirs + "plugins/" + start.key.allocation.text());
    if (!linked || plugin.type() == "controller") return linked;
    return link_folder(
        client::csi_plugin_directory(volumes::csi_directory(config.data_dir), plugin.id()),
        theirs + plugin.type() + "/" + plugin.id());
}

// The task's services may use what its templates have put into its environment.
SavedValuesFile::Variables variables_of_services(const schema::Task& block,
                                                 const migration::NomadTask& task) {
    std::string services;
    for (const schema::Service& service : block.services()) service.AppendToString(&services);
    SavedValuesFile::Variables used = task.environment;
    std::erase_if(used,
                  [&](const auto& one) { return !services.contains("${" + one.first + "}"); });
    return used;
}

}  // namespace

Result<void> protect_task_folder(const std::string& folder) {
    if (!os::status_of(folder)) return {};
    if (::lchown(folder.c_str(), ::geteuid(), ::getegid()) != 0 ||
        !os::set_mode(folder, drivers::sticky_directory))
        return drivers::fail_errno("cannot take over", folder, errno);
    for (const char* const name : drivers::driver_folders) {
        const std::string path = folder + "/" + name;
        const auto is_own = [&] {
            const auto status = os::status_of(path, os::no_follow);
            return status && status->is_directory() && status->user == ::geteuid() &&
                   status->mode == drivers::private_directory;
        };
        if (!is_own())
            (void)std::rename(path.c_str(),
                              (path + "." + std::to_string(drivers::wall_now().value())).c_str());
        ::mkdir(path.c_str(), drivers::private_directory);
        if (!is_own()) return drivers::fail_errno("cannot create", path, errno);
    }
    return {};
}

Result<void> adopt_task_files(const Config& config, const client::StartTask& start,
                              const migration::NomadTask& task, const std::string& node_secret) {
    const drivers::AllocDir directory{config.alloc_dir(), start.key.allocation.text()};
    const schema::Task& block = *start.task;
    for (const schema::WorkloadIdentity* const identity : client::delivered_identities(block)) {
        const auto token = task.identities.find(identity->name());
        if (token == task.identities.end() || token->second.empty()) continue;
        if (auto stored = IdentityFiles{config.alloc_dir(), config.client_dir()}.adopt(
                start.key, *identity, token->second);
            !stored)
            return stored;
    }
    // A task can make these writes fail, and harms only itself by that.
    if (task.has_artifacts && !block.artifacts().empty())
        (void)note_all_artifacts(directory, block.name());
    if (!block.templates().empty()) {
        const SavedValuesFile saved{directory, block.name(), node_secret};
        (void)saved.save_variables(variables_of_services(block, task), {});
        SavedValuesFile::Baselines baselines;
        for (int i = 0; i < block.templates_size(); ++i) baselines[std::to_string(i)] = "";
        (void)saved.save_baselines(baselines);
        OriginNotes{config.client_dir()}.save(start.key, templates::origin_of(start));
    }
    return block.has_csi_plugin_config() ? link_plugin_folders(config, start) : Result<void>{};
}

}  // namespace drover::agent
