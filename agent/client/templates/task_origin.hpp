// The job information that a task's templates need. A task that is recovered after an agent restart
// comes without its job, and its environment cannot be trusted because a job may set any variable.
// The agent therefore saves this information in its own file.
#pragma once

#include <filesystem>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "engine/client/boundary.hpp"

namespace drover::agent {

struct TaskOrigin {
    std::string namespace_, job, group;
    // Maps each variable of the `env` block to the secrets that it refers to, such as
    // "secret.db.password".
    std::map<std::string, std::set<std::string>> secrets_in_env{};
    std::set<std::string> secrets_in_config{};       // not saved in the file
    std::vector<std::string> tasks_with_services{};  // in the same group
};

[[nodiscard]] TaskOrigin origin_of(const client::StartTask& start);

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
