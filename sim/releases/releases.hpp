// The engines of other releases that this program can run, each loaded when it is first asked for.
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

#include "sim/releases/loaded_engine.hpp"

namespace drover::sim {

class Releases {
public:
    // Of the whole process: a library is loaded once, whatever the number of runs.
    static Releases& all();

    // Folders that hold RELEASE/libdrover_engine.so, as `make engine` leaves them.
    void search_in(std::vector<std::filesystem::path> folders);
    // A library that stands elsewhere.
    void add(std::string release, std::filesystem::path library);

    // Any thread. The table lives as long as the process.
    [[nodiscard]] Result<const drover_engine_table*> find(const std::string& release);
    // The record of its messages lies beside the library.
    [[nodiscard]] Result<std::filesystem::path> schema_of(const std::string& release);

private:
    [[nodiscard]] Result<std::filesystem::path> library_of(const std::string& release) const;

    std::mutex mutex_;
    std::vector<std::filesystem::path> folders_;
    std::map<std::string, std::filesystem::path> libraries_;
    std::map<std::string, host::LoadedEngine> loaded_;
};

// The newest feature level that a release of this number supports.
[[nodiscard]] std::uint32_t level_of_release(std::string_view release);

}  // namespace drover::sim
