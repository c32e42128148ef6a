#include "drivers/shared/alloc_dir/alloc_dir.hpp"

#include <cerrno>

#include "drivers/shared/executor/executor_client.hpp"
#include "io/os/directory.hpp"
#include "io/os/file_status.hpp"
#include "io/os/files/posix.hpp"
#include "io/os/path.hpp"
#include "io/os/process.hpp"

namespace drover::drivers {
AllocDir::AllocDir(std::string root, std::string alloc_id)
    : root_{std::move(root)}, alloc_id_{std::move(alloc_id)}, path_{root_ + "/" + alloc_id_} {}

std::string AllocDir::local(const std::string& name) const { return task(name) + "/local"; }

std::string AllocDir::secrets(const std::string& name) const { return task(name) + "/secrets"; }

Result<void> AllocDir::check() const {
    if (!os::is_absolute(root_)) {
        return fail(Errc::invalid_argument,
                    "allocation directory root \"" + root_ + "\" must be an absolute path");
    }
    if (!is_plain_name(alloc_id_)) {
        return fail(Errc::invalid_argument,
                    "allocation id \"" + alloc_id_ + "\" cannot be a directory name");
    }
    return {};
}

Result<void> AllocDir::build() const {
    if (auto checked = check(); !checked) return checked;
    return open_shared_folder(shared());
}

// A folder of an earlier release becomes sticky, because its executors would follow a link that
// replaces `logs`. Once a folder is open, its content is up to the tasks.
Result<void> open_shared_folder(const std::string& path) {
    const auto before = os::status_of(path);
    if (before && (before->mode & open_directory) == open_directory)
        return make_directories(path + "/logs");
    const bool is_old = os::status_of(path + "/logs", os::no_follow).has_value();
    for (const char* name : {"/data", "/tmp", "/logs"}) {
        if (auto made = make_directories(path + name, open_directory); !made) return made;
    }
    return make_directories(path, is_old ? sticky_directory : open_directory);
}

Result<void> AllocDir::build_task(const std::string& name, const std::string& user) const {
    if (auto checked = check(); !checked) return checked;
    if (!is_plain_name(name) || name == "alloc") {
        return fail(Errc::invalid_argument,
                    "task name \"" + name + "\" cannot be a directory name; choose another");
    }
    // Each by itself: the first may be a link that somebody has planted.
    for (const char* inner : {"", "/local", "/tmp", "/secrets"}) {
        if (auto made = make_directories(task(name) + inner); !made) return made;
    }
    return user.empty() ? Result<void>{} : let_user_in(task(name), user);
}

std::vector<std::string> AllocDir::inherit(const AllocDir& previous,
                                           const std::vector<std::string>& tasks) const {
    std::vector<std::string> busy;
    if (!check() || !previous.check()) return busy;
    constexpr int flags = O_RDONLY | os::only_directory;
    const UniqueFd root{os::open_file(previous.root_, flags)};
    const auto move = [&](const std::string& owner, const std::string& name) {
        // Tasks own these folders, and may have put a link in place of one.
        const UniqueFd from{os::open_beneath(root.get(), previous.alloc_id_ + "/" + owner,
                                             flags | os::no_follow, os::Steps::no_links)};
        const auto status = os::status_at(from.get(), name, os::no_follow);
        if (!from.valid() || !status || !status->is_directory()) return;
        // It replaces only an empty folder.
        if (!os::rename_at(from.get(), name, os::working_directory, task(owner) + "/" + name) &&
            (errno == EACCES || errno == EBUSY))
            busy.push_back(owner + "/" + name);
    };
    move("alloc", "data");
    for (const std::string& task : tasks) {
        if (is_plain_name(task)) move(task, "local");
    }
    // An earlier release may have left it closed. A mode that a task has chosen stays.
    const auto data = os::status_of(shared() + "/data", os::no_follow);
    if (data && data->user == os::own_user())
        (void)make_directories(shared() + "/data", open_directory);
    return busy;
}

Result<void> AllocDir::destroy() const {
    if (auto checked = check(); !checked) return checked;
    for (const auto& name : os::names_in(path_).value_or(std::vector<std::string>{})) {
        if (auto ended = end_runs(task(name)); !ended) return ended;
    }
    return remove_tree(path_);
}

}  // namespace drover::drivers
