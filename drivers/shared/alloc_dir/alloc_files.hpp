// What lies in an allocation's directory, for people who look into it. Its tasks can put anything
// there: a path or a link that leads elsewhere is refused, and so are the folders with secrets.
// What is neither a plain file nor a directory is described and never opened.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "drivers/shared/os/posix.hpp"

namespace drover::drivers {

struct FileInfo {
    std::string name;
    bool is_directory = false;
    std::int64_t size_bytes = 0;
    std::string mode;              // "-rw-r--r--", in Go's letters
    std::int64_t modified_ns = 0;  // since 1970
    std::string content_type;      // of plain files
};

struct FilePart {
    std::int64_t offset = 0;  // of the first byte
    std::string bytes;
    std::string event;  // "file truncated": it goes on from its new beginning; "file deleted"
};

// The entries of a directory by name, each examined when it is asked for.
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

// It never waits: whoever follows a file asks again later.
class FileReader {
public:
    // Up to `end`, or with everything that is appended.
    FileReader(UniqueFd file, std::int64_t offset, std::optional<std::int64_t> end)
        : file_{std::move(file)}, offset_{offset}, end_{end} {}
    // None when all that is there has been read.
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

    // "/" is the allocation's directory. Links are followed within it.
    [[nodiscard]] static Result<AllocFile> find(const std::string& alloc_dir,
                                                const std::string& path);
    [[nodiscard]] Result<FileInfo> info() const;
    [[nodiscard]] Result<FileListing> list() const;
    [[nodiscard]] Result<FileReader> read(const Range& range) const;

private:
    AllocFile(UniqueFd place, std::string path)
        : place_{std::move(place)}, path_{std::move(path)} {}

    UniqueFd place_;    // names it, and cannot read it
    std::string path_;  // as asked for
};

}  // namespace drover::drivers
