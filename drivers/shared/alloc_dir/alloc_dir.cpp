#include "drivers/shared/alloc_dir/alloc_dir.hpp"

#include "drivers/shared/executor/executor_client.hpp"
#include "drivers/shared/os/posix.hpp"
#include "io/os/directory.hpp"
#include "io/os/file_status.hpp"
#include "io/os/path.hpp"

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
    for (const char* name : {"", "/data", "/logs", "/tmp"}) {
        if (auto made = make_directories(shared() + name); !made) return made;
    }
    return {};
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
    return let_user_in(task(name), user);
}

void AllocDir::inherit(const AllocDir& previous, const std::vector<std::string>& tasks) const {
    if (!check() || !previous.check()) return;
    const auto move = [](const std::string& from, const std::string& to) {
        // Tasks own these folders, and may have put a link in place of one.
        const auto status = os::status_of(from, os::no_follow);
        if (status && status->is_directory())
            os::rename_file(from, to);  // only over an empty folder
    };
    move(previous.shared() + "/data", shared() + "/data");
    for (const std::string& task : tasks) {
        if (is_plain_name(task)) move(previous.local(task), local(task));
    }
}

Result<void> AllocDir::destroy() const {
    if (auto checked = check(); !checked) return checked;
    for (const auto& name : os::names_in(path_).value_or(std::vector<std::string>{})) {
        if (auto ended = end_runs(task(name)); !ended) return ended;
    }
    return remove_tree(path_);
}

}  // namespace drover::drivers
