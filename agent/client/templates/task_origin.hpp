// What the templates of a task need to know of its job. A task that a restarted agent finds again
// comes without its job, and its environment is no proof, since a job may set any variable. So the
// agent keeps a note of its own.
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
    // By variable of the `env` block: the names such as "secret.db.password" that the job wrote
    // there.
    std::map<std::string, std::set<std::string>> secrets_in_env{};
    std::set<std::string> secrets_in_config{};       // not in the note
    std::vector<std::string> tasks_with_services{};  // of the group
};

[[nodiscard]] TaskOrigin origin_of(const client::StartTask& start);

class OriginNotes {
public:
    explicit OriginNotes(const std::filesystem::path& client_dir)
        : folder_{client_dir / "templates"} {}

    void save(const client::TaskKey& key, const TaskOrigin& origin) const;
    // Without a note the task gets an origin that it shares with no other allocation.
    [[nodiscard]] TaskOrigin load(const client::RecoverTask& task) const;
    void remove_allocation(const std::string& allocation) const;

private:
    [[nodiscard]] std::filesystem::path file_of(const client::TaskKey& key) const;

    std::filesystem::path folder_;
};

}  // namespace drover::agent
