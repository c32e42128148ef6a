// Records how far a store's write-ahead logs and its manifest are durable. RocksDB reads both up to
// the last good record, so a lost end looks as if it had never been written; with this record the
// store notices it. It lies in a mark (mark_file.hpp) beside the files, and never keeps a store
// from being written.
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <memory>
#include <mutex>
#include <optional>

#include "io/disk/mark_file.hpp"

namespace drover::io {

class DurableEnds {
public:
    // The record of a store's directory, shared by all its open files. Where no mark can be
    // written, the store works without one.
    [[nodiscard]] static std::shared_ptr<DurableEnds> of(const std::filesystem::path& directory);
    // The durable size of a file of a store; 0 where it is not known.
    [[nodiscard]] static std::uint64_t known(const std::filesystem::path& file);
    // The number in "000012.log" or "MANIFEST-000012".
    [[nodiscard]] static std::optional<std::uint64_t> number_of(const std::filesystem::path& file);

    // So many bytes of the file are durable. Zero forgets the file: it is new, or removed.
    void set(std::uint64_t number, std::uint64_t size);

private:
    using Sizes = std::map<std::uint64_t, std::uint64_t>;  // by the file's number
    explicit DurableEnds(const std::filesystem::path& directory);
    [[nodiscard]] static Sizes read(const std::filesystem::path& directory);

    std::mutex mutex_;
    std::optional<MarkFile> mark_;
    Sizes sizes_;
};

}  // namespace drover::io
