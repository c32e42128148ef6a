// The files that an isolated task sees, and nothing else of the host's.
#pragma once

#include <string>
#include <vector>

#include "drivers/shared/isolation/isolation.hpp"
#include "drivers/shared/os/posix.hpp"

namespace drover::drivers {

class MergedFolders;

class TaskRoot {
public:
    explicit TaskRoot(const Isolation& isolation) : isolation_{isolation} {}

    // First, where the host's files can be seen: takes hold of all that the task is to see.
    [[nodiscard]] Result<void> gather();
    // Then, in namespaces of the caller's own: puts it together and leaves the host's root for it.
    [[nodiscard]] Result<void> enter();

private:
    struct Part {
        UniqueFd tree;
        std::string place;
        std::string link;         // instead of a tree: what a link of this name says
        bool is_of_host = false;  // the job's files at this place take precedence
        UniqueFd own{};           // the task's own folder at that place, if it has one
    };

    [[nodiscard]] Result<void> gather_host_paths();
    [[nodiscard]] Result<void> gather_volumes();
    [[nodiscard]] Result<void> gather_names();
    [[nodiscard]] Result<void> take(UniqueFd tree, std::string place, unsigned attributes,
                                    unsigned propagation);
    [[nodiscard]] bool is_shown_through(const std::string& path) const;
    [[nodiscard]] bool has_file(const std::string& path) const;

    [[nodiscard]] Result<void> stand_on_root();
    [[nodiscard]] Result<void> place_part(Part& part, MergedFolders& merged) const;
    [[nodiscard]] Result<void> place_parts();
    [[nodiscard]] Result<void> leave_host();

    const Isolation& isolation_;
    UniqueFd root_;
    std::vector<Part> parts_;
};

}  // namespace drover::drivers
