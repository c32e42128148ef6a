// The secrets and the variables of templates that a task was last started with, kept so that it can
// restart after a restart of the agent while no server answers. The file is in the task's `secrets`
// folder. It is encrypted and authenticated, since these values reach the driver's config, which no
// task may choose. A second such file holds the variables that the task's services are filled with.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "agent/client/templates/task_secrets.hpp"
#include "drivers/shared/alloc_dir/alloc_dir.hpp"

namespace drover::agent {

struct KeptValues {
    std::optional<SecretValues> secrets;
    std::map<std::string, std::string> env_texts;  // of templates with `env`, by destination

    friend bool operator==(const KeptValues&, const KeptValues&) = default;
};

struct KeptValuesFile {
    drivers::AllocDir directory;
    std::string task;
    std::string node_secret;  // no task can read it

    // Nothing where the file is missing or was changed.
    [[nodiscard]] KeptValues load() const;
    // Secrets are left out unless the folder is a tmpfs. After a failure no earlier values remain.
    [[nodiscard]] Result<void> save(const KeptValues& values) const;

    // The variables that the running attempt was started with. The same rules hold.
    using Variables = std::map<std::string, std::string>;
    [[nodiscard]] Variables load_variables() const;
    [[nodiscard]] Result<void> save_variables(const Variables& of_templates,
                                              const Variables& of_secrets) const;
};

}  // namespace drover::agent
