// Lists and reads the files of an allocation directory for the file system API. Tasks control the
// directory's contents, so paths and symlinks that escape it are rejected, as are the secrets
// directories. Special files are listed but never opened.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "io/os/files/posix.hpp"

namespace drover::drivers {

struct FileInfo {
    std::string name;
    bool is_directory = false;
    std::int64_t size_bytes = 0;
    std::string mode;              // in Go's format, such as "-rw-r--r--"
    std::int64_t modified_ns = 0;  // since the Unix epoch
    std::string content_type;      // set for regular files only
};

struct FilePart {
    std::int64_t offset = 0;  // file offset of the first byte
    std::string bytes;
    std::string event;  // "file truncated" (reading restarts at offset 0) or "file deleted"
};

// Iterates over a directory in name order, and stats each entry only when it is requested.
class FileListing {
public:
    FileListing(UniqueFd directory, std::vector<std::string> names)
        : directory_{std::move(directory)}, names_{std::move(names)} {}
    [[nodiscard]] std::optional<FileInfo> next();

private:
    UniqueFd directory_;
    std::vector<std::string> names_;
    std::size_t at_ = 0;
};

// Reads a file without blocking. To follow a file, the caller polls next().
class FileReader {
public:
    // Reads up to `end`, or follows the file if `end` is nullopt.
    FileReader(UniqueFd file, std::int64_t offset, std::optional<std::int64_t> end)
        : file_{std::move(file)}, offset_{offset}, end_{end} {}
    // Returns nullopt if no more data is available now.
    [[nodiscard]] Result<std::optional<FilePart>> next(std::size_t size_bytes_max);

private:
    UniqueFd file_;
    std::int64_t offset_;
    std::optional<std::int64_t> end_;
    bool deleted_ = false;
};

class AllocFile {
public:
    struct Range {
        std::int64_t offset = 0;
        bool from_end = false;              // the offset counts back from the end
        std::optional<std::int64_t> limit;  // in bytes
        bool follow = false;
    };

    // Resolves `path`, where "/" is the allocation directory. Symlinks that stay inside are
    // followed.
    [[nodiscard]] static Result<AllocFile> find(const std::string& alloc_dir,
                                                const std::string& path);
    [[nodiscard]] Result<FileInfo> info() const;
    [[nodiscard]] Result<FileListing> list() const;
    [[nodiscard]] Result<FileReader> read(const Range& range) const;

private:
    AllocFile(UniqueFd place, std::string path)
        : path_fd_{std::move(place)}, path_{std::move(path)} {}

    UniqueFd path_fd_;  // O_PATH descriptor, which cannot be read
    std::string path_;  // the path as requested
};

}  // namespace drover::drivers
