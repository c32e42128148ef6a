#include "agent/client/disk/unclaimed_folders.hpp"

#include "agent/log/log.hpp"
#include "engine/base/uuid.hpp"
#include "io/disk/durable_file.hpp"

namespace drover::agent {
namespace {

namespace fs = std::filesystem;

constexpr const char* mark_name = ".unclaimed";

}  // namespace

void mark_unclaimed_folders(const fs::path& alloc_dir, const std::set<std::string>& known) {
    std::error_code error;
    for (const auto& entry : fs::directory_iterator{alloc_dir, error}) {
        const std::string name = entry.path().filename().string();
        if (!Uuid::from_text(name) || known.contains(name)) continue;
        const auto marked = io::write_file_durably(entry.path() / mark_name, "");
        log(LogLevel::warn, "client.alloc_dir",
            marked ? "the agent has no record of " + entry.path().string() +
                         "; unless the servers have that allocation, it stays until you delete it"
                   : marked.error().message);
    }
}

bool is_unclaimed_folder(const fs::path& folder) {
    std::error_code error;
    return fs::exists(folder / mark_name, error);
}

void claim_folder(const fs::path& folder) {
    std::error_code error;
    fs::remove(folder / mark_name, error);
}

}  // namespace drover::agent
