// Hosts the engine's templates::Watch. A strand fires its timers and begins its fetches, and a
// pool renders. A task that waits for data occupies no thread.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <stop_token>
#include <string>
#include <vector>

#include "agent/client/task_dir/hook.hpp"
#include "agent/client/templates/task_secrets.hpp"
#include "agent/client/templates/template_file.hpp"
#include "engine/client/boundary.hpp"

namespace drover::agent {

struct TemplateTask {
    client::TaskKey key;
    TemplateView view;
    TaskOrigin origin;
    std::vector<schema::Template> templates;
    std::vector<schema::Secret> secrets;             // already interpolated
    std::string node_secret;                         // encrypts the files of saved_values.hpp
    bool keeps{};                                    // see StartTask::keeps_templates
    std::map<std::string, std::string> baselines{};  // see SavedValuesFile::Baselines
};

struct RenderedTask {
    std::map<std::string, std::string> variables;  // new and changed variables
    SecretValues secrets;
    std::vector<client::ScriptPtr> scripts;  // to run after the task has started
};
using RenderOutcome = tl::expected<RenderedTask, SetupFailure>;

class TemplateWatch {
public:
    struct Start {
        std::function<void(std::string)> on_missing;  // reports the missing dependencies
        std::stop_token given_up;
        // called once, unless the watch stops first
        std::function<void(RenderOutcome)> on_rendered;
    };

    // All callbacks run on threads of the pool.
    explicit TemplateWatch(OnChange act);
    ~TemplateWatch();
    TemplateWatch(const TemplateWatch&) = delete;
    TemplateWatch& operator=(const TemplateWatch&) = delete;

    void render(TemplateTask task, Start start);
    // Registers the templates of a task that was already running when the agent started.
    void recover_templates(TemplateTask task);
    // Call this once the engine knows that the task runs. Changes since the first rendering then
    // take effect.
    void follow(const client::TaskKey& key);
    void forget(const client::TaskKey& key);
    void remove_allocation(const std::string& allocation);
    void stop();

private:
    class Host;
    std::shared_ptr<Host> host_;  // a fetch that ends late holds only a weak reference
};

}  // namespace drover::agent
