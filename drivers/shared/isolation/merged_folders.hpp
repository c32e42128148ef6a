// Merges a job's files, such as a template at etc/shop/shop.conf, into the read-only host
// directories that an isolated task sees.
//
// The task's own directory is mounted over the host's. Each host entry that the job does not
// replace is then bind-mounted read-only on a placeholder inside it. Files are therefore created
// only in the task's directory or a tmpfs, and a re-rendered file is visible immediately, which
// overlayfs does not guarantee.
#pragma once

#include <sys/stat.h>

#include <cstddef>
#include <set>
#include <string>
#include <vector>

#include "io/os/files/posix.hpp"

namespace drover::drivers {

// Whether this is a placeholder that an earlier start has left in the task's directory.
[[nodiscard]] bool is_placeholder(const struct stat& info);

// All calls must come from the task's mount namespace, with `root` mounted in it.
class MergedFolders {
public:
    explicit MergedFolders(int root) : root_{root} {}

    // Opens the task's own directory at `path`. The descriptor is invalid if the directory is
    // missing or the path crosses a symlink or mount.
    [[nodiscard]] UniqueFd own_folder(const std::string& path) const;
    [[nodiscard]] bool has_own_file(const std::string& path) const;

    // Merges the task's directory `own` with the host directory `shown` that is mounted at `path`.
    // `own` must have been opened before that mount.
    [[nodiscard]] Result<void> merge(const UniqueFd& own, const UniqueFd& shown,
                                     const std::string& path);
    // Handles a `path` where the host has a symlink to a directory ("bin -> usr/bin") and the job
    // has a directory. finish() fills the job's directory with symlinks to the host's entries.
    void merge_link(UniqueFd own, const std::string& path, const std::string& text);
    // Like attach_tree(), but also works if the mount point is missing in a read-only directory.
    [[nodiscard]] Result<void> attach(int tree, const std::string& path);
    // Creates the symlinks that merge_link() has deferred. Call this after all mounts.
    [[nodiscard]] Result<void> finish();

private:
    struct Link {
        UniqueFd own;
        std::string target;  // path in the task's root
        std::string text;    // symlink text that leads from `own` to `target`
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
