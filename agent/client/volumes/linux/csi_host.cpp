#include "agent/client/volumes/csi_host.hpp"

#include <fcntl.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

#include "engine/client/csi_paths.hpp"
#include "engine/schema/task.pb.h"
#include "io/os/files/posix.hpp"

namespace drover::agent::volumes {
namespace {

bool is_on_shared_mount(const std::string& path) {
    struct statx info{};
    if (::statx(AT_FDCWD, path.c_str(), 0, STATX_MNT_ID, &info) != 0) return false;
    std::ifstream mounts{"/proc/self/mountinfo"};
    for (std::string line; std::getline(mounts, line);) {
        if (line.starts_with(std::to_string(info.stx_mnt_id) + " "))
            return line.contains(" shared:");
    }
    return false;
}

// A mount that a plugin makes in its container reaches the host only below a shared mount. systemd
// makes all mounts shared, so this is needed only without it.
Result<void> share_mounts_below(const std::string& path) {
    static std::mutex mutex;
    const std::lock_guard lock{mutex};
    if (is_on_shared_mount(path)) return {};
    if (::mount(path.c_str(), path.c_str(), nullptr, MS_BIND | MS_REC, nullptr) != 0 ||
        ::mount(nullptr, path.c_str(), nullptr, MS_SHARED, nullptr) != 0)
        return drivers::fail_errno("cannot make a shared mount of", path, errno);
    return {};
}

// Some plugins publish a link or a device file instead of a mount.
client::CsiCallEnded::Path inspect_path(const std::string& path) {
    using enum client::CsiCallEnded::Path;
    struct statx info{};
    if (path.empty()) return may_be_mounted;
    if (::statx(AT_FDCWD, path.c_str(), AT_SYMLINK_NOFOLLOW | AT_STATX_DONT_SYNC, STATX_TYPE,
                &info) != 0)
        return errno == ENOENT ? is_vacant : may_be_mounted;
    const bool is_plain = S_ISDIR(info.stx_mode) || S_ISREG(info.stx_mode);
    if (!is_plain || (info.stx_attributes_mask & ~info.stx_attributes & STATX_ATTR_MOUNT_ROOT) == 0)
        return may_be_mounted;
    std::error_code ignored;
    return std::filesystem::is_empty(path, ignored) ? is_vacant : has_own_files;
}

}  // namespace

const bool runs_csi_plugins = true;

void CsiCalls::start(const client::CallCsiPlugin& call,
                     const std::function<void(client::CsiCallEnded)>& on_end) {
    if (call.method.empty())
        return on_end({.call = call.call, .path = inspect_path(call.inspects)});
    if (!call.creates.empty()) {
        if (const auto made = drivers::make_directories(call.creates); !made)
            return on_end({call.call, {GrpcCode::internal, made.error().message}});
    }
    auto started = io::start_unary_call(
        {call.socket, call.method, call.request, call.timeout},
        [id = call.call, removes = call.removes, inspects = call.inspects,
         on_end](io::GrpcReply reply) {
            const auto found = inspect_path(inspects);
            if (!reply.status.is_transient()) {
                for (const std::string& path : removes) ::rmdir(path.c_str());
            }
            on_end({id, std::move(reply.status), std::move(reply.message), found});
        });
    const std::lock_guard lock{mutex_};
    std::erase_if(calls_, [](const auto& one) { return one->has_ended(); });
    calls_.push_back(std::move(started));
}

void CsiCalls::stop() {
    const std::lock_guard lock{mutex_};
    calls_.clear();
}

Result<std::vector<drivers::TaskMount>> prepare_csi_plugin(const client::StartTask& start,
                                                           const std::string& alloc_dir,
                                                           const std::string& csi_dir,
                                                           std::string_view isolation) {
    const schema::TaskCSIPluginConfig& plugin = start.task->csi_plugin_config();
    // After a takeover, both directories are links to Nomad's.
    const auto resolved = [](const std::string& path) {
        std::error_code error;
        const auto target = std::filesystem::canonical(path, error);
        return error ? path : target.string();
    };
    const std::string sockets = resolved(client::csi_socket_directory(
        alloc_dir, start.key.allocation, start.key.task, isolation != "none"));
    ::unlink((sockets + client::csi_socket_name).c_str());  // a killed plugin leaves it behind
    std::vector<drivers::TaskMount> mounts;
    if (isolation == "none") return mounts;
    // The task may run as any user. The directory above is closed to all others.
    Result<void> made = drivers::make_directories(sockets, ACCESSPERMS);
    mounts.push_back({sockets, plugin.mount_dir()});
    if (made && plugin.type() != "controller") {
        const std::string directory = resolved(client::csi_plugin_directory(csi_dir, plugin.id()));
        made = drivers::make_directories(directory).and_then(
            [&] { return share_mounts_below(csi_dir); });
        mounts.push_back({directory, plugin.stage_publish_base_dir(), false, "bidirectional"});
        if (isolation == "image") mounts.push_back({"/dev", "/dev"});
    }
    return made.map([&] { return mounts; });
}

}  // namespace drover::agent::volumes
