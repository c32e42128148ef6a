// An append-only log file that is rotated by age or size. The agent's log and the audit log use it.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>

#include "engine/base/result.hpp"
#include "engine/base/time.hpp"

namespace drover::agent {

// Not thread-safe.
class RotatingFile {
public:
    struct Limits {
        Duration age{};
        std::uint64_t bytes{};  // 0 means no limit
        std::uint32_t files{};  // 0 keeps all rotated files
    };

    RotatingFile(std::filesystem::path path, unsigned mode, const Limits& limits);
    ~RotatingFile();
    RotatingFile(const RotatingFile&) = delete;
    RotatingFile& operator=(const RotatingFile&) = delete;

    // Opens the file, or reopens it if another program has moved it. Does nothing if the path still
    // names the open file.
    [[nodiscard]] Result<void> open();
    // Appends whole lines. After a failure, `lines` holds the lines that were not written.
    [[nodiscard]] Result<void> append(std::string& lines);
    [[nodiscard]] Result<void> sync() const;

private:
    [[nodiscard]] std::size_t fitting_bytes(const std::string& lines) const;
    [[nodiscard]] Result<void> write(std::string_view lines);
    [[nodiscard]] Result<void> rotate();
    void remove_oldest() const;
    void close();

    const std::filesystem::path path_;
    const unsigned mode_;
    const Duration age_max_;
    const std::uint64_t bytes_max_;
    const std::uint32_t files_max_;
    int descriptor_{-1};
    std::uint64_t bytes_{};
    WallTime created_{};
};

}  // namespace drover::agent
