// Packs the data that an allocation migrates (alloc/data and each task's local directory) into a
// tar archive. The archive is produced chunk by chunk as the caller reads it.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "engine/base/result.hpp"

namespace drover::agent::moving {

class ArchivePacker {
public:
    [[nodiscard]] static Result<ArchivePacker> begin(const std::string& allocation_directory);
    ArchivePacker(ArchivePacker&&) noexcept;
    ~ArchivePacker();

    // Does a bounded amount of work and returns the next chunk, which may be empty. Returns nullopt
    // after the last chunk.
    [[nodiscard]] Result<std::optional<std::string>> next();
    // Says what the archive lacks, if anything.
    [[nodiscard]] std::string note() const;

private:
    struct Impl;
    explicit ArchivePacker(std::unique_ptr<Impl> impl);
    std::unique_ptr<Impl> impl_;
};

}  // namespace drover::agent::moving
