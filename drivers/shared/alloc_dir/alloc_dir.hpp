// The directories of one allocation, closed to every user but the agent's own.
//
//   <root>/<alloc id>/
//     alloc/{data,logs,tmp}           shared by the allocation's tasks
//     <task>/{local,secrets,tmp}      of one task
//
// The allocation's directory keeps others out. A task that runs as another user, without a root of
// its own, is let in by an access list; the folders above then give passage, and no listing.
// Within, `alloc` is open to all, so the agent must expect a link in place of anything below it.
#pragma once

#include <array>
#include <string>
#include <vector>

#include "engine/base/result.hpp"

namespace drover::drivers {

// Folders of a task's directory in which drivers keep their records. The agent trusts what it finds
// there, so neither a job nor its task may write to them.
inline constexpr std::array driver_folders{"container", "executor"};

// Lets a user (name or number; empty for the agent's own) work in a task's directory, which lies in
// that of its allocation. Without root all tasks run as the agent's user, and nothing needs to
// change.
[[nodiscard]] Result<void> let_user_in(const std::string& task_dir, const std::string& user,
                                       bool has_own_root = false);

// Creates the folder that an allocation's tasks share, and opens it to all their users.
[[nodiscard]] Result<void> open_shared_folder(const std::string& path);

// Closes to other users what earlier releases left open to all of them in the directories of
// allocations. Returns whether the folder that holds them must go on giving passage, because tasks
// there belong to others.
[[nodiscard]] bool close_allocations(const std::string& root);

class AllocDir {
public:
    // `root` is absolute; the id becomes a directory name.
    AllocDir(std::string root, std::string alloc_id);

    [[nodiscard]] const std::string& path() const { return path_; }
    [[nodiscard]] std::string shared() const { return path_ + "/alloc"; }
    [[nodiscard]] std::string logs() const { return path_ + "/alloc/logs"; }
    [[nodiscard]] std::string task(const std::string& name) const { return path_ + "/" + name; }
    [[nodiscard]] std::string local(const std::string& name) const;
    [[nodiscard]] std::string secrets(const std::string& name) const;

    // Both may be repeated: what is there already is kept.
    [[nodiscard]] Result<void> build() const;
    // `user` as for let_user_in().
    [[nodiscard]] Result<void> build_task(const std::string& name, const std::string& user) const;

    // Mounts a tmpfs on a task's secrets, which destroy() unmounts; this needs root. The task must
    // not run. False where there is one already, or where the folder holds files: a release without
    // tmpfs has left them, and the task may need them.
    [[nodiscard]] Result<bool> mount_secrets(const std::string& name, int mebibytes) const;

    // Moves the data that tasks of another allocation have kept into this one, once: where there
    // are some here already, or none there, nothing happens. After build() and build_task().
    // Returns the folders that are in use and must be copied, as paths within an allocation.
    std::vector<std::string> inherit(const AllocDir& previous,
                                     const std::vector<std::string>& tasks) const;

    // Kills whatever still runs in it, then removes it all. A missing directory is a success.
    [[nodiscard]] Result<void> destroy() const;

private:
    [[nodiscard]] Result<void> check() const;

    std::string root_;
    std::string alloc_id_;
    std::string path_;
};

}  // namespace drover::drivers
