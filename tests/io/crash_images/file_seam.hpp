// Records every change of the files below one directory. The seam is the C library: this program
// defines write(), fsync(), rename() and their relatives, so it sees RocksDB's calls and the
// store's own alike.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

namespace drover::io {

struct FileOperation {
    enum class Kind : std::uint8_t { write, truncate, sync, rename, unlink };
    Kind kind{};
    std::string path;        // relative to the recorded directory
    std::uint64_t offset{};  // for a truncation, the new size
    std::string data{};      // for a rename, the new path
};

void start_recording(const std::filesystem::path& directory);
[[nodiscard]] std::size_t operations_recorded();
[[nodiscard]] std::vector<FileOperation> stop_recording();

}  // namespace drover::io
