// Shows an isolated task the files of its job inside the read-only folders of the host, such as a
// template at etc/shop/shop.conf.
//
// The task's own folder is mounted over the host's, and each entry of the host's that the job does
// not replace is mounted on a placeholder in it, read-only as before. So everything is created in
// the task's directory or in a tmpfs, and a file that the agent renders again is visible at once,
// which an overlay file system does not guarantee.
#pragma once

#include <sys/stat.h>

#include <cstddef>
#include <set>
#include <string>
#include <vector>

#include "drivers/shared/os/posix.hpp"

namespace drover::drivers {

// Whether this is a placeholder that an earlier start has left in the task's directory.
[[nodiscard]] bool is_placeholder(const struct stat& info);

// All calls must come from the task's mount namespace, with `root` mounted in it.
class MergedFolders {
public:
    explicit MergedFolders(int root) : root_{root} {}

    // The task's own folder at `path`; invalid if there is none, or a link or mount is in the way.
    [[nodiscard]] UniqueFd own_folder(const std::string& path) const;
    [[nodiscard]] bool has_own_file(const std::string& path) const;

    // `shown` is the host's folder that is mounted at `path`, and `own` was opened before that.
    [[nodiscard]] Result<void> merge(const UniqueFd& own, const UniqueFd& shown,
                                     const std::string& path);
    // The host has a link to a folder at `path`, as "bin -> usr/bin", and the job has a folder.
    // finish() fills that with links to the entries of the host's.
    void merge_link(UniqueFd own, const std::string& path, const std::string& text);
    // As attach_tree(), also where the mount point is missing in a read-only folder.
    [[nodiscard]] Result<void> attach(int tree, const std::string& path);
    // Call it once everything is mounted.
    [[nodiscard]] Result<void> finish();

private:
    struct Link {
        UniqueFd own;
        std::string target;  // the path in the task's root
        std::string text;    // leads from inside `own` to the target
    };

    [[nodiscard]] Result<void> mount_entries(const UniqueFd& from, const UniqueFd& cover,
                                             const std::set<std::string>& own,
                                             const std::string& path);
    [[nodiscard]] Result<void> link_entries(const Link& link);
    [[nodiscard]] Result<void> count_entry(const std::string& path);

    int root_;
    std::vector<Link> links_;
    std::size_t entries_ = 0;
};

}  // namespace drover::drivers
