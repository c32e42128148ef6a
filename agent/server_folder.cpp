// See server_folder.hpp.
#include "agent/server_folder.hpp"

#include <algorithm>
#include <filesystem>

#include "io/durable_file.hpp"

namespace drover::agent {
namespace {

namespace fs = std::filesystem;

// The agent closes all files in the folder to other users, so it must be the server's alone.
bool holds_other_files(const fs::path& folder) {
    std::error_code error;
    if (fs::exists(folder / "node-id", error)) return false;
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
    for (const fs::path& folder : {wanted, fs::path{config.data_dir}}) {
        if (auto made = io::make_directories(folder); !made) return refuse(made.error().message);
    }
    std::error_code error;
    if (fs::equivalent(wanted, link, error)) return {};
    if (fs::equivalent(wanted, config.data_dir, error) || holds_other_files(wanted))
        return refuse("it holds other files; name an empty folder");
    const bool has_moved = fs::is_symlink(link, error) && fs::exists(wanted / "node-id", error);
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
