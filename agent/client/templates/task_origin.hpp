// Saves a task's TaskOrigin in a file. A task that is recovered after an agent restart comes
// without its job, and its environment cannot be trusted because a job may set any variable.
#pragma once

#include <filesystem>
#include <string>

#include "engine/templates/secret_references.hpp"

namespace drover::agent {

using templates::TaskOrigin;

class OriginNotes {
public:
    explicit OriginNotes(const std::filesystem::path& client_dir)
        : folder_{client_dir / "templates"} {}

    void save(const client::TaskKey& key, const TaskOrigin& origin) const;
    // If the file is missing, the task gets an origin that no other allocation shares.
    [[nodiscard]] TaskOrigin load(const client::RecoverTask& task) const;
    void remove_allocation(const std::string& allocation) const;

private:
    [[nodiscard]] std::filesystem::path file_of(const client::TaskKey& key) const;

    std::filesystem::path folder_;
};

}  // namespace drover::agent
