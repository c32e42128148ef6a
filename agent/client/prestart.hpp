// What happens before a task starts, step by step: a tmpfs for its secrets, the payload of a
// dispatched job, volumes, artifacts, identities, tokens, secrets, templates. And after it:
// templates whose data change are filled in again, and identities are renewed.
#pragma once

#include <atomic>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>

#include "agent/client/artifacts/artifacts.hpp"
#include "agent/client/identity/task_identities.hpp"
#include "agent/client/templates/cluster_reader.hpp"
#include "agent/client/templates/redaction.hpp"
#include "agent/client/templates/saved_values.hpp"
#include "agent/client/templates/template_file.hpp"
#include "agent/client/templates/template_watch.hpp"
#include "drivers/shared/plugin/driver.hpp"
#include "engine/client/boundary.hpp"

namespace drover::schema {
class Node;
}

namespace drover::agent {

class External;

// What the steps have made of a task, for its driver.
struct PreparedTask {
    schema::Task task;  // its configuration knows the variables that templates have added
    std::map<std::string, std::string> environment;
    std::vector<drivers::TaskMount> mounts;
    std::vector<client::ScriptPtr> scripts{};  // to run once it has started
    Redaction redaction{};                     // for every message of its driver
    client::VariablesPtr variables{};          // that templates and secrets have added
};

struct SetupRules {
    std::string alloc_dir;
    std::string client_dir;
    std::string fetch_dir;  // for downloads; on the same file system
    TemplateRules templates;
    ArtifactRules artifacts;
    HostVolumes host_volumes;
    std::map<std::string, std::string> isolations;  // DriverCapabilities::isolation, by driver
    bool mounts_secrets{};
    lookups::AskCluster ask_server{};
    External* external{};  // Consul and Vault; it outlives the setups. Null: there are none
};

class TaskSetups {
public:
    using CurrentNode = std::function<std::shared_ptr<const schema::Node>()>;

    // `act` carries out what a changed template wants; from a thread of its own.
    TaskSetups(SetupRules rules, CurrentNode node, std::string region, OnChange act,
               CallServer call);

    using Outcome = tl::expected<PreparedTask, SetupFailure>;
    struct Request {
        std::shared_ptr<const client::StartTask> start;
        std::stop_token given_up;
        // Hands the next step to a thread that may block.
        std::function<void(std::function<void()>)> run;
        std::function<void(std::string)> on_progress;
        std::function<void(std::string)> on_missing;  // what templates and secrets wait for
        std::function<void(const Outcome&)> then;     // once, unless the agent stops before
    };
    // Call it from a thread that may block; `then` comes on such a thread too. A start holds none
    // while it waits for downloads, tokens or the data of templates.
    void prepare(Request request);
    // For messages about a task before its templates and secrets have added variables.
    [[nodiscard]] Redaction redaction_of(const client::StartTask& start) const;
    // The task runs: its identities are kept up to date from now on.
    void started(const client::StartTask& start);
    // It ran already when this agent started. Returns what PreparedTask::variables was then.
    [[nodiscard]] client::VariablesPtr recovered(const client::RecoverTask& task);
    // The engine has been told that it runs, and so heeds what its templates want.
    void follow(const client::TaskKey& key);
    void ended(const client::TaskKey& key);
    void remove_allocation(const std::string& allocation);
    void stop();

private:
    using Step = tl::expected<void, SetupFailure>;
    struct Preparing;
    using PreparingPtr = std::shared_ptr<Preparing>;

    // The stages of a start, in their order.
    void download(const PreparingPtr& one);
    void log_in(const PreparingPtr& one);
    void fill(const PreparingPtr& one);

    [[nodiscard]] Step give_tokens(const client::StartTask& start, PreparedTask& prepared);
    [[nodiscard]] Step mount_secrets(const schema::Task& task, const drivers::AllocDir& directory);
    [[nodiscard]] Step put_payload(const client::StartTask& start);
    [[nodiscard]] Step find_volumes(const client::StartTask& start, PreparedTask& prepared) const;
    [[nodiscard]] Step give_identities(const client::StartTask& start, PreparedTask& prepared,
                                       const std::function<void(std::string)>& on_progress,
                                       const std::stop_token& given_up);
    [[nodiscard]] TemplateSources sources_of(const client::TaskKey& key, const schema::Task& task,
                                             const TaskOrigin& origin);
    [[nodiscard]] TemplateTask templates_of(const client::TaskKey& key, const schema::Task& task,
                                            std::map<std::string, std::string> environment,
                                            TaskOrigin origin);
    [[nodiscard]] Step add_variables(const client::StartTask& start,
                                     std::map<std::string, std::string> added,
                                     PreparedTask& prepared,
                                     const SecretValues& secrets = {}) const;
    [[nodiscard]] KeptValuesFile kept_file_of(const client::TaskKey& key) const;
    [[nodiscard]] client::VariablesPtr keep_variables(const client::StartTask& start,
                                                      const FilledTask& filled) const;
    [[nodiscard]] std::string_view isolation_of(const schema::Task& task) const;

    SetupRules rules_;
    CurrentNode node_;
    std::string region_;
    std::shared_ptr<const lookups::ClusterAccess> cluster_;
    OriginNotes origins_;
    ArtifactStore artifacts_;
    TemplateWatch watch_;
    TaskIdentities identities_;
    std::atomic<bool> has_warned_of_disk_{false};
};

}  // namespace drover::agent
