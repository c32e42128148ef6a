// The files of the audit log: lines are appended to one, which is put aside when it is old or full.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <filesystem>
#include <string>

#include "engine/base/result.hpp"
#include "engine/base/time.hpp"

namespace drover::agent {

// For one thread at a time.
class AuditFile {
public:
    struct Limits {
        Duration age{};
        std::uint64_t bytes{};  // 0 means no limit
        std::uint32_t files{};  // 0 keeps all rotated files
    };

    AuditFile(std::filesystem::path path, mode_t mode, const Limits& limits);
    ~AuditFile();
    AuditFile(const AuditFile&) = delete;
    AuditFile& operator=(const AuditFile&) = delete;

    // Does nothing while the path leads to the open file. Another program may have moved it.
    [[nodiscard]] Result<void> open();
    // Takes whole lines. After a failure `lines` holds those that were not written.
    [[nodiscard]] Result<void> append(std::string& lines);
    [[nodiscard]] Result<void> sync() const;

private:
    [[nodiscard]] std::size_t fitting_bytes(const std::string& lines) const;
    [[nodiscard]] Result<void> write(std::string_view lines);
    [[nodiscard]] Result<void> rotate();
    void remove_oldest() const;
    void close();

    const std::filesystem::path path_;
    const mode_t mode_;
    const Duration age_max_;
    const std::uint64_t bytes_max_;
    const std::uint32_t files_max_;
    int descriptor_{-1};
    std::uint64_t bytes_{};
    WallTime created_{};
};

}  // namespace drover::agent
