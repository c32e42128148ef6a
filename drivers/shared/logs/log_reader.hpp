// Reading one output stream of a task as if it were one text, across the files that its executor
// rotates through and removes meanwhile. It never waits: a caller that follows asks again later.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "drivers/shared/logs/log_backlog.hpp"
#include "io/os/files/posix.hpp"

namespace drover::drivers {

enum class LogStream : std::uint8_t { out, err };
enum class LogOrigin : std::uint8_t { start, end };

struct LogChunk {
    std::string file;
    std::int64_t offset = 0;  // of the first byte, within that file
    std::string bytes;
    // The file was cut short under the reader, which goes on from its new beginning.
    bool truncated = false;
};

// Returns "<task>.stdout" or "<task>.stderr".
[[nodiscard]] Result<std::string> log_prefix_of(const std::string& task, LogStream stream);

class LogReader {
public:
    // The offset counts bytes over all files that are left: forward from the start of the oldest,
    // or back from the end of the newest. not_found when there is no file (yet); in a
    // large directory, next() reports that.
    [[nodiscard]] static Result<LogReader> open(const std::string& log_dir, const std::string& task,
                                                LogStream stream, LogOrigin origin,
                                                std::int64_t offset_bytes);

    // The next bytes, of one file; none when all that was written so far has been read, or when
    // the reader is busy.
    [[nodiscard]] Result<std::optional<LogChunk>> next(std::size_t size_bytes_max);
    // The last call has used up its share of work, so the caller should ask again soon.
    [[nodiscard]] bool is_busy() const { return is_busy_; }

private:
    // The search for the byte at which reading starts.
    struct Seek {
        LogOrigin origin{};
        std::int64_t bytes_left{};
        LogBacklog files;
    };

    LogReader(std::string log_dir, std::string prefix);
    // Returns the file's size.
    [[nodiscard]] Result<std::int64_t> open_file(std::uint64_t number);
    [[nodiscard]] Result<std::optional<LogChunk>> read(std::size_t size_bytes_max);
    [[nodiscard]] Result<void> seek_some(Seek& seek);
    [[nodiscard]] Result<void> find_later_files();
    [[nodiscard]] bool has_successor() const;
    [[nodiscard]] bool has_directory_changed();
    [[nodiscard]] Result<std::optional<LogChunk>> read_across_files(std::size_t size_bytes_max);

    std::string log_dir_;
    std::string prefix_;
    UniqueFd file_;
    std::uint64_t number_ = 0;
    std::int64_t offset_ = 0;
    std::optional<Seek> seek_;
    LogBacklog later_;
    // At the last listing: the directory's time, and whether the open file had been removed.
    std::optional<std::pair<WallTime, bool>> listed_at_;
    bool is_busy_ = false;
};

}  // namespace drover::drivers
