// Moves or copies downloaded files into a task's directory.
#pragma once

#include <optional>
#include <string>

#include "agent/client/task_dir/safe_path.hpp"

namespace drover::agent {

struct Owner {
    unsigned user{};
    unsigned group{};
};

// Returns nothing if the machine has no such user.
[[nodiscard]] std::optional<Owner> owner_named(const std::string& name);

// Merges the contents of the directory `from` into `to`, replacing files of the same name. The
// files get `owner`, or by default the owner of `to`. They are moved if `moves` is set, and copied
// otherwise.
[[nodiscard]] Result<void> put_tree(const std::string& from, const SafePath& to, bool moves,
                                    std::optional<Owner> owner = {});
// Moves or copies the only file in the directory `from` to the path `to`.
[[nodiscard]] Result<void> put_only_file(const std::string& from, const SafePath& to, bool moves,
                                         std::optional<Owner> owner = {});

}  // namespace drover::agent
