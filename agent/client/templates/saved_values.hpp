// Saves the secrets and template variables that a task was last started with. The task can then
// restart after an agent restart while no server answers. The file lies in the task's `secrets`
// directory. It is encrypted and authenticated, because the values reach the driver config, which a
// task must not control. A second file of the same kind holds the variables for interpolating the
// task's services.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "agent/client/templates/task_secrets.hpp"
#include "drivers/shared/alloc_dir/alloc_dir.hpp"

namespace drover::agent {

struct SavedValues {
    std::optional<SecretValues> secrets;
    std::map<std::string, std::string> env_texts;  // output of `env` templates, by destination

    friend bool operator==(const SavedValues&, const SavedValues&) = default;
};

struct SavedValuesFile {
    drivers::AllocDir directory;
    std::string task;
    std::string node_secret;  // the source of the key; tasks cannot read it

    // Returns no values if the file is missing or was tampered with.
    [[nodiscard]] SavedValues load() const;
    // Secrets are saved only if the directory is a tmpfs. If saving fails, the previous file is
    // removed.
    [[nodiscard]] Result<void> save(const SavedValues& values) const;

    // These functions store the variables of the running attempt, under the same rules as load()
    // and save().
    using Variables = std::map<std::string, std::string>;
    [[nodiscard]] Variables load_variables() const;
    [[nodiscard]] Result<void> save_variables(const Variables& of_templates,
                                              const Variables& of_secrets) const;

    // A task that was adopted from Nomad has these until it restarts. For the position of each
    // template, they hold the hash of the text that Nomad's file stands for, or nothing yet.
    using Baselines = std::map<std::string, std::string>;
    [[nodiscard]] Baselines load_baselines() const;
    [[nodiscard]] Result<void> save_baselines(const Baselines& baselines) const;
};

}  // namespace drover::agent
