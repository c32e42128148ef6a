// Records how many bytes of each write-ahead log and manifest of a store are durable. RocksDB reads
// these files up to the last valid record, so it cannot tell a lost tail from one that was never
// written; these sizes let the store detect the loss. They are kept in a mark file (mark_file.hpp)
// in the store's directory. Failing to write the mark never fails a store write.
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <memory>
#include <mutex>
#include <optional>

#include "io/disk/mark_file.hpp"

namespace drover::io {

class DurableMarks {
public:
    using Sizes = std::map<std::uint64_t, std::uint64_t>;  // durable size by file number
    [[nodiscard]] static Sizes read(const std::filesystem::path& directory);

    // Returns the instance for a store directory, which all of its open files share. If the mark
    // file cannot be written, the store works without it.
    [[nodiscard]] static std::shared_ptr<DurableMarks> of(const std::filesystem::path& directory);
    // Returns the durable size of a store file, or 0 if it is unknown.
    [[nodiscard]] static std::uint64_t known(const std::filesystem::path& file);
    // Extracts the file number from a name such as "000012.log" or "MANIFEST-000012".
    [[nodiscard]] static std::optional<std::uint64_t> number_of(const std::filesystem::path& file);

    // Records that `size` bytes of the file are durable. Pass 0 for a new or deleted file.
    void set(std::uint64_t number, std::uint64_t size);

private:
    explicit DurableMarks(const std::filesystem::path& directory);

    std::mutex mutex_;
    std::optional<MarkFile> mark_;
    Sizes sizes_;
};

}  // namespace drover::io
