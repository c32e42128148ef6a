// See server_folder.hpp.
#include "agent/daemon/server_dir.hpp"

#include <algorithm>
#include <filesystem>

#include "agent/log/log.hpp"
#include "io/disk/durable_file.hpp"

namespace drover::agent {
namespace {

namespace fs = std::filesystem;

// A server of Nomad has a node-id too, beside raft/raft.db.
bool holds_state(const fs::path& folder) {
    std::error_code error;
    return fs::exists(folder / "node-id", error) && (fs::exists(folder / "raft/store", error) ||
                                                     !fs::exists(folder / "raft/raft.db", error));
}

// The agent closes all files in the folder to other users, so it must be the server's alone.
bool holds_other_files(const fs::path& folder) {
    if (holds_state(folder)) return false;
    std::error_code error;
    const fs::directory_iterator entries{folder, error};
    return !error && std::any_of(begin(entries), end(entries), [](const auto& entry) {
        return entry.path().filename() != "lost+found";
    });
}

}  // namespace

Result<void> link_server_folder(const Config& config) {
    if (!config.server.enabled || config.server.data_dir.empty()) return {};
    const fs::path wanted{config.server.data_dir};
    const fs::path link{config.server_dir()};
    const auto refuse = [&](const std::string& why) {
        return fail(Errc::invalid_argument, "server.data_dir \"" + wanted.string() + "\": " + why);
    };
    std::error_code error;
    const bool is_linked = fs::is_symlink(link, error);
    if (is_linked && !fs::exists(link, error) && !holds_state(wanted)) {
        return refuse("this server's state was in " + fs::read_symlink(link, error).string() +
                      ", which is missing. Mount or restore it; to start without that state, "
                      "remove the link " +
                      link.string());
    }
    // Release 0.2.0 accepted the key and kept the state in the default folder.
    if (!is_linked && holds_state(link) && !holds_state(wanted)) {
        log(LogLevel::warn, "agent",
            "server.data_dir has no effect while this server's state is in " + link.string() +
                "; stop the agent and move the files from there to " + wanted.string());
        return {};
    }
    for (const fs::path& folder : {wanted, fs::path{config.data_dir}}) {
        if (auto made = io::make_directories(folder); !made) return refuse(made.error().message);
    }
    if (fs::equivalent(wanted, link, error)) return {};
    if (fs::equivalent(wanted, config.data_dir, error) || holds_other_files(wanted))
        return refuse("it holds other files; name an empty folder");
    const bool has_moved = is_linked && holds_state(wanted);
    if (!has_moved && fs::exists(link / "node-id", error)) {
        return refuse("this server's state is in " + link.string() +
                      "; move the files from there to the new folder, or remove the key");
    }
    fs::remove(link, error);  // a link, or an empty folder
    if (!error) fs::create_directory_symlink(wanted, link, error);
    if (error) return refuse(link.string() + " cannot become a link to it: " + error.message());
    return {};
}

}  // namespace drover::agent
