#include "agent/client/volumes/volume_plugins.hpp"

#include <unistd.h>

#include <filesystem>

#include "agent/client/volumes/directory_plugin.hpp"
#include "agent/client/volumes/ext4_plugin.hpp"
#include "agent/client/volumes/program_plugin.hpp"
#include "agent/log/log.hpp"
#include "engine/base/quoted.hpp"
#include "engine/schema/objects/host_volumes.hpp"
#include "engine/state/types.hpp"
#include "io/disk/disk_space.hpp"
#include "io/os/files/posix.hpp"

namespace drover::agent::volumes {
namespace {

namespace fs = std::filesystem;

constexpr const char* built_in_version = "0.0.1";

std::string built_in_path(const Directories& directories, const schema::HostVolume& volume) {
    return directories.volumes + "/" + state::to_uuid(volume.id()).text();
}

Result<Created> create(const Directories& directories, const schema::HostVolume& volume) {
    if (volume.is_registered()) {
        if (::access(volume.host_path().c_str(), F_OK) != 0)
            return drivers::fail_errno("cannot find", volume.host_path(), errno);
        return Created{volume.host_path()};
    }
    if (auto made = drivers::make_directories(directories.volumes); !made)
        return tl::unexpected{made.error()};
    if (!schema::is_built_in(volume)) return create_by_program(directories, volume);
    const std::string path = built_in_path(directories, volume);
    return volume.plugin_id() == "ext4" ? create_ext4(path, volume)
                                        : create_directory(path, volume);
}

Result<void> destroy(const Directories& directories, const schema::HostVolume& volume) {
    if (volume.is_registered()) return {};
    if (!schema::is_built_in(volume)) return delete_by_program(directories, volume);
    const std::string path = built_in_path(directories, volume);
    if (!volume.host_path().empty() && !volume.host_path().starts_with(path))
        return fail(Errc::conflict,
                    volume.host_path() +
                        " is outside client.host_volumes_dir; remove it yourself, and use -force");
    return volume.plugin_id() == "ext4" ? delete_ext4(path) : drivers::remove_tree(path);
}

std::string directory_or(const std::string& configured, const std::string& usual) {
    std::error_code ignored;
    return (fs::absolute(configured.empty() ? usual : configured, ignored) / "")
        .lexically_normal()
        .parent_path();
}

}  // namespace

Directories::Directories(const Config& config)
    : volumes{directory_or(config.client.host_volumes_dir, config.data_dir + "/host_volumes")},
      plugins{directory_or(config.client.host_volume_plugin_dir,
                           config.data_dir + "/host_volume_plugins")} {}

std::map<std::string, std::string> fingerprint(const Directories& directories) {
    std::map<std::string, std::string> attributes;
    attributes[schema::volume_plugin_attribute("mkdir")] = built_in_version;
    if (supports_ext4()) attributes[schema::volume_plugin_attribute("ext4")] = built_in_version;
    std::error_code error;
    fs::path existing{directories.volumes};
    while (!fs::exists(existing, error) && existing.has_relative_path())
        existing = existing.parent_path();
    if (const auto space = io::disk_space(existing))
        attributes[schema::volume_space_attribute] = std::to_string(space->total_bytes);
    for (fs::directory_iterator file{directories.plugins, error};
         !error && file != fs::directory_iterator{}; file.increment(error)) {
        std::error_code ignored;
        if (!file->is_regular_file(ignored) || ::access(file->path().c_str(), X_OK) != 0) continue;
        const std::string name = file->path().filename();
        const Result<std::string> version =
            name == "mkdir" || name == "ext4"
                ? fail(Errc::conflict, "a built-in plugin has this name; rename the file")
                : version_of_program(directories, name);
        if (version) {
            attributes[schema::volume_plugin_attribute(name)] = *version;
        } else {
            log(LogLevel::warn, "client.volumes",
                "the plugin " + drover::quoted(name) +
                    " is not offered: " + version.error().message);
        }
    }
    return attributes;
}

client::VolumePluginEnded run_plugin(const Directories& directories,
                                     const client::RunVolumePlugin& call) {
    const Uuid id = state::to_uuid(call.volume->id());
    const Result<Created> done =
        call.deletes ? destroy(directories, *call.volume).map([] { return Created{}; })
                     : create(directories, *call.volume);
    if (!done) return {.volume = id, .error = done.error().message};
    return {id, done->path, done->bytes};
}

}  // namespace drover::agent::volumes
