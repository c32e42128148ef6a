// Walks a tree that a task may have filled in any way, and may still be changing. The walk follows
// no link and enters no mount. Its memory and its descriptors are bounded for every tree.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "io/os/directory.hpp"
#include "io/os/file_status.hpp"
#include "io/os/files/posix.hpp"

namespace drover::drivers {

class TreeWalk {
public:
    // A longer path is left out. This leaves room for the path of the root within PATH_MAX.
    static constexpr std::size_t path_bytes_max = 3800;

    struct Entry {
        int folder{};  // is open until the next call
        std::string name;
        std::string path;  // from the root
        os::FileStatus status;
    };

    // Walks what lies below `start`, a path from `root`. The root must stay open.
    explicit TreeWalk(int root, std::string start = "");

    // A directory comes before its entries.
    [[nodiscard]] std::optional<Entry> next();
    // Counts the entries whose path is too long, and the directories that cannot be listed.
    [[nodiscard]] std::size_t left_out() const { return left_out_; }

private:
    struct Level {
        std::size_t path_bytes{};
        os::Listing listing;               // null when all names are read
        std::vector<std::string> names{};  // the next one is at the back
    };

    void enter(std::string path);
    void read_names(Level& level);
    void open_folder();

    int root_;
    std::optional<std::string> to_enter_;
    std::string path_;  // of the deepest level
    UniqueFd folder_;   // the same directory, unless the walk has just left another
    std::vector<Level> levels_;
    std::size_t open_listings_{}, left_out_{};
};

}  // namespace drover::drivers
