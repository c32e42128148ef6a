// Resolves the subdirectory after "//" in a source, which may be a glob pattern.

#include <algorithm>
#include <filesystem>
#include <vector>

#include "agent/client/artifacts/getter/steps.hpp"
#include "engine/base/quoted.hpp"
#include "io/os/path.hpp"

namespace drover::agent::fetch {
namespace {

namespace fs = std::filesystem;

// An exact name match takes precedence over the glob, so that a directory called "[id]" can be
// selected.
void add_matches(const fs::path& folder, const fs::path& pattern, std::vector<fs::path>& matches) {
    if (!fs::is_directory(fs::symlink_status(folder))) return;
    if (std::error_code error; fs::exists(fs::symlink_status(folder / pattern, error)))
        return matches.push_back(folder / pattern);
    for (const fs::directory_entry& entry : fs::directory_iterator{folder}) {
        if (os::matches_glob(pattern.string(), entry.path().filename().string()))
            matches.push_back(entry.path());
    }
}

}  // namespace

std::string find_folder(const std::string& root, const std::string& pattern) {
    const std::string shown = drover::quoted(pattern);
    std::vector<fs::path> matches{fs::path{root}};
    for (const fs::path& part : fs::path{pattern}.relative_path().lexically_normal()) {
        if (part.empty() || part == ".") continue;
        if (part == ".." || part.string().contains('\0'))
            give_up("the folder " + shown + " must be a path within it", false);
        std::vector<fs::path> below;
        for (const fs::path& folder : matches) add_matches(folder, part, below);
        matches = std::move(below);
    }
    std::ranges::sort(matches);
    if (matches.size() > 1) {
        const auto name = [&](std::size_t at) {
            return drover::quoted(matches[at].lexically_relative(root).generic_string());
        };
        give_up(shown + " matches " + std::to_string(matches.size()) + " entries, such as " +
                    name(0) + " and " + name(1) + "; it must match one folder",
                false);
    }
    if (matches.empty() || !fs::is_directory(fs::symlink_status(matches[0])))
        give_up("there is no folder " + shown + " in it", false);
    return matches[0].generic_string();
}

}  // namespace drover::agent::fetch
