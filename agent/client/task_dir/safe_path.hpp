// Places in the directory of an allocation, as job files name them. A task may have put links
// there: no write follows one, and no read follows one out of the folder.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "drivers/shared/alloc_dir/alloc_dir.hpp"
#include "drivers/shared/os/posix.hpp"
#include "engine/base/result.hpp"
#include "engine/base/time.hpp"

namespace drover::agent {

struct Place {
    std::string root;  // the task's folder, or the one that the tasks share: the agent's own
    std::string path;  // below it; plain names with slashes between them, or empty

    [[nodiscard]] std::string whole() const { return path.empty() ? root : root + "/" + path; }
};

// `path` is relative to the task's folder, or absolute: as the host sees the allocation, or as a
// task with a root of its own sees it (/local, /secrets, /alloc). `is_root` says that the task's
// folder is that root, so that "alloc" in it is the folder that tasks share.
[[nodiscard]] Result<Place> find_place(const drivers::AllocDir& directory, const std::string& task,
                                       std::string_view path, bool is_root = false);

struct FileLook {
    unsigned mode = 0600;
    std::optional<unsigned> user{}, group{};  // none: those of the folder's owner, the task's user
    std::optional<WallTime> changed_at{};     // none: now
};

// A reader sees the old content or the new. Missing folders are made.
[[nodiscard]] Result<void> write_place(const Place& place, std::string_view bytes,
                                       const FileLook& look);
[[nodiscard]] Result<std::string> read_place(const Place& place);
// A plain file, for reading.
[[nodiscard]] Result<drivers::UniqueFd> open_file(const Place& place);
// The folder itself, made where it is missing.
[[nodiscard]] Result<drivers::UniqueFd> open_place(const Place& folder);

}  // namespace drover::agent
