// The registry of other releases' engines. Each engine is loaded on first use.
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

#include "sim/world/releases/loaded_engine.hpp"

namespace drover::sim {

class Releases {
public:
    // Returns the process-wide registry, so that each library is loaded only once for all runs.
    static Releases& all();

    // Sets the directories to search for RELEASE/libdrover_engine.so, which `make engine` builds.
    void search_in(std::vector<std::filesystem::path> folders);
    // Registers a library that is outside the search directories.
    void add(std::string release, std::filesystem::path library);

    // Any thread may call this. The returned table is valid until the process exits.
    [[nodiscard]] Result<const drover_engine_table*> find(const std::string& release);
    // Returns the path of the release's Protobuf descriptor set, which is next to its library.
    [[nodiscard]] Result<std::filesystem::path> schema_of(const std::string& release);

private:
    [[nodiscard]] Result<std::filesystem::path> library_of(const std::string& release) const;

    std::mutex mutex_;
    std::vector<std::filesystem::path> folders_;
    std::map<std::string, std::filesystem::path> libraries_;
    std::map<std::string, host::LoadedEngine> loaded_;
};

// Returns the highest feature level that the release supports. HEAD is this build.
[[nodiscard]] std::uint32_t level_of_release(std::string_view release);
// Whether the release came before the one that introduced the level. An empty name is this build.
[[nodiscard]] inline bool is_release_before(std::string_view release, std::uint32_t level) {
    return !release.empty() && level_of_release(release) < level;
}

}  // namespace drover::sim
