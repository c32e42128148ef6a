// Builds the root file system of an isolated task.
#pragma once

#include <string>
#include <vector>

#include "drivers/shared/isolation/isolation.hpp"
#include "io/os/files/posix.hpp"

namespace drover::drivers {

class MergedFolders;

class TaskRoot {
public:
    explicit TaskRoot(const Isolation& isolation) : isolation_{isolation} {}

    // Step 1, while the host's files are visible: opens all mount trees that the task will see.
    [[nodiscard]] Result<void> gather();
    // Step 2, in the task's new namespaces: mounts the trees and switches to the new root.
    [[nodiscard]] Result<void> enter();

private:
    struct Part {
        UniqueFd tree;
        std::string place;
        std::string link;         // if set, the part is a symlink with this target, not a tree
        bool is_of_host = false;  // a host path, which the job's files at the same path override
        UniqueFd own{};           // the task's own directory at this path, if it exists
    };

    [[nodiscard]] Result<void> gather_host_paths();
    [[nodiscard]] Result<void> gather_volumes();
    [[nodiscard]] Result<void> gather_resolver_files();
    [[nodiscard]] Result<void> take(UniqueFd tree, std::string place, unsigned attributes,
                                    unsigned propagation);
    [[nodiscard]] bool is_shown_through(const std::string& path) const;
    [[nodiscard]] bool has_file(const std::string& path) const;

    [[nodiscard]] Result<void> mount_new_root();
    [[nodiscard]] Result<void> place_part(Part& part, MergedFolders& merged) const;
    [[nodiscard]] Result<void> place_parts();
    [[nodiscard]] Result<void> switch_root();

    const Isolation& isolation_;
    UniqueFd root_;
    std::vector<Part> parts_;
};

}  // namespace drover::drivers
