// Puts what was fetched where a task finds it.
#pragma once

#include <sys/types.h>

#include <optional>
#include <string>

#include "agent/client/task_dir/safe_path.hpp"

namespace drover::agent {

struct Owner {
    uid_t user{};
    gid_t group{};
};

// The content of the folder `from` joins what is in `to`; a file replaces one of the same name.
// All of it belongs to `owner`, or else to the owner of that folder. Moved, or copied where others
// need it too.
[[nodiscard]] Result<void> put_tree(const std::string& from, const Place& to, bool moves,
                                    std::optional<Owner> owner = {});
// The only file in `from`, under the name of `to`.
[[nodiscard]] Result<void> put_only_file(const std::string& from, const Place& to, bool moves,
                                         std::optional<Owner> owner = {});

}  // namespace drover::agent
