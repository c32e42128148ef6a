// Validates server.data_dir and creates the link to it. See server_dir.hpp.
#include "agent/daemon/server_dir.hpp"

#include <algorithm>
#include <filesystem>

#include "agent/log/log.hpp"
#include "io/disk/durable_file.hpp"

namespace drover::agent {
namespace {

namespace fs = std::filesystem;

// Whether the directory holds a Drover server's state. A Nomad server also has a node-id file, and
// is recognised by raft/raft.db.
bool holds_state(const fs::path& folder) {
    std::error_code error;
    return fs::exists(folder / "node-id", error) && (fs::exists(folder / "raft/store", error) ||
                                                     !fs::exists(folder / "raft/raft.db", error));
}

// The directory must be the server's alone, because the agent makes all files in it private.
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
    const fs::path target{config.server.data_dir};
    const fs::path link{config.server_dir()};
    const auto refuse = [&](const std::string& why) {
        return fail(Errc::invalid_argument, "server.data_dir \"" + target.string() + "\": " + why);
    };
    std::error_code error;
    const bool is_linked = fs::is_symlink(link, error);
    if (is_linked && !fs::exists(link, error) && !holds_state(target)) {
        return refuse("this server's state was in " + fs::read_symlink(link, error).string() +
                      ", which is missing. Mount or restore it; to start without that state, "
                      "remove the link " +
                      link.string());
    }
    // Release 0.2.0 accepted server.data_dir but kept the state in the default directory.
    if (!is_linked && holds_state(link) && !holds_state(target)) {
        log(LogLevel::warn, "agent",
            "server.data_dir has no effect while this server's state is in " + link.string() +
                "; stop the agent and move the files from there to " + target.string());
        return {};
    }
    for (const fs::path& folder : {target, fs::path{config.data_dir}}) {
        if (auto created = io::make_directories(folder); !created)
            return refuse(created.error().message);
    }
    if (fs::equivalent(target, link, error)) return {};
    if (fs::equivalent(target, config.data_dir, error) || holds_other_files(target))
        return refuse("it holds other files; name an empty folder");
    const bool has_moved = is_linked && holds_state(target);
    if (!has_moved && fs::exists(link / "node-id", error)) {
        return refuse("this server's state is in " + link.string() +
                      "; move the files from there to the new folder, or remove the key");
    }
    fs::remove(link, error);  // removes a link or an empty directory
    if (!error) fs::create_directory_symlink(target, link, error);
    if (error) return refuse(link.string() + " cannot become a link to it: " + error.message());
    return {};
}

}  // namespace drover::agent
