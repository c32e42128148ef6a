// Carries out the setup steps before a task's start (client::SetupStep). The engine decides which
// steps run, and in which order. While the task runs, its templates are rendered again when their
// data changes.
#pragma once

#include <atomic>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>

#include "agent/client/artifacts/artifacts.hpp"
#include "agent/client/identity/identity_files.hpp"
#include "agent/client/secret_plugins.hpp"
#include "agent/client/templates/cluster_reader.hpp"
#include "agent/client/templates/saved_values.hpp"
#include "agent/client/templates/template_file.hpp"
#include "agent/client/templates/template_watch.hpp"
#include "drivers/shared/plugin/driver.hpp"
#include "engine/client/boundary.hpp"
#include "engine/templates/task_variables.hpp"

namespace drover::schema {
class Node;
}

namespace drover::agent {

class ConsulVault;

// The result of the prestart steps, ready for the task's driver.
struct PreparedTask : templates::InterpolatedTask {
    std::vector<drivers::TaskMount> mounts{};
    std::vector<client::ScriptPtr> scripts{};  // to run after the task has started
    client::VariablesPtr variables{};          // the variables from templates and secrets
};

struct PrestartConfig {
    std::string alloc_dir;
    std::string client_dir;
    std::string fetch_dir;  // for downloads; on the same file system as alloc_dir
    TemplateRules templates;
    ArtifactRules artifacts;
    HostVolumes host_volumes;
    std::map<std::string, std::string> isolations;  // DriverCapabilities::isolation, by driver
    bool mounts_secrets{};
    lookups::AskCluster ask_server{};
    ConsulVault* external{};  // may be null; must outlive Prestart
    std::string csi_dir{};
    SecretPlugins secret_plugins{};
};

class Prestart {
public:
    using CurrentNode = std::function<std::shared_ptr<const schema::Node>()>;

    // `act` is called on a background thread when a changed template requires a restart, signal or
    // script.
    Prestart(PrestartConfig rules, CurrentNode node, std::string region, OnChange act);

    using Step = tl::expected<void, SetupFailure>;
    // One step of one start. Only one thread uses it at a time.
    struct Request {
        client::RunSetupStep effect;
        std::shared_ptr<PreparedTask> prepared;
        std::stop_token given_up;
        // Continues the step on a thread that may block.
        std::function<void(std::function<void()>)> run;
        std::function<void(std::string)> on_progress;
        std::function<void(std::string)> on_missing;  // reports the missing dependencies
        std::function<void(const Step&)> then;        // called once, unless the agent stops first
        ArtifactProgress artifacts{};
        bool has_downloaded{};
    };
    using RequestPtr = std::shared_ptr<Request>;

    // Returns the task as it is before any step has changed it.
    [[nodiscard]] std::shared_ptr<PreparedTask> begin(const client::StartTask& start) const;
    // Call this from a thread that may block. `then` is called on such a thread too. A step
    // occupies no thread while it waits for downloads, tokens or template data.
    void run_step(const RequestPtr& request);
    // Call this when the task has started.
    void started(const client::StartTask& start);
    // Call this for a task that was already running when the agent started. Returns the
    // PreparedTask::variables of the task's original start.
    [[nodiscard]] client::VariablesPtr recovered(const client::RecoverTask& task);
    // Starts watching the task's templates and tokens. Call this after the engine has learned that
    // the task runs, because the engine ignores change actions until then.
    void follow(const client::TaskKey& key);
    void ended(const client::TaskKey& key);
    void remove_allocation(const std::string& allocation);
    void stop();

    [[nodiscard]] const IdentityFiles& identities() const { return identities_; }
    // Whether the driver's tasks see their task directory as the root of the file system.
    [[nodiscard]] bool has_own_root(const std::string& driver) const;

private:
    void download(const RequestPtr& request);
    void log_in(const RequestPtr& request);
    void render_templates(const RequestPtr& request);

    [[nodiscard]] Step give_tokens(const client::StartTask& start, PreparedTask& prepared);
    [[nodiscard]] Step mount_secrets(const schema::Task& task, const drivers::AllocDir& directory);
    [[nodiscard]] Step put_payload(const client::StartTask& start);
    [[nodiscard]] Step find_volumes(const client::StartTask& start, PreparedTask& prepared) const;
    [[nodiscard]] Step give_identities(const Request& request);
    [[nodiscard]] TemplateSources sources_of(const client::TaskKey& key, const schema::Task& task,
                                             const TaskOrigin& origin, bool is_adopted);
    [[nodiscard]] TemplateTask templates_of(const client::TaskKey& key, const schema::Task& task,
                                            std::map<std::string, std::string> environment,
                                            TaskOrigin origin, bool is_adopted = false);
    [[nodiscard]] Result<void> call_secret_plugins(TemplateTask& task) const;
    [[nodiscard]] Step add_variables(const client::StartTask& start,
                                     std::map<std::string, std::string> added,
                                     PreparedTask& prepared) const;
    [[nodiscard]] SavedValuesFile kept_file_of(const client::TaskKey& key) const;
    [[nodiscard]] client::VariablesPtr keep_variables(const client::StartTask& start,
                                                      const RenderedTask& filled) const;
    [[nodiscard]] std::string_view isolation_of(const std::string& driver) const;

    PrestartConfig rules_;
    CurrentNode node_;
    std::string region_;
    std::shared_ptr<const lookups::ClusterAccess> cluster_;
    OriginNotes origins_;
    ArtifactStore artifacts_;
    TemplateWatch watch_;
    IdentityFiles identities_;
    std::atomic<bool> has_warned_of_disk_{false};
};

}  // namespace drover::agent
