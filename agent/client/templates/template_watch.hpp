// Schedules the rendering of all templates on the node: before a task starts, and again when their
// inputs have changed and the wait has elapsed (template_wait.hpp). Templates of a task that change
// together cause one combined change action. A task that waits for data occupies no thread.
#pragma once

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <stop_token>
#include <thread>
#include <vector>

#include "agent/client/task_dir/hook.hpp"
#include "agent/client/templates/lookup_hub.hpp"
#include "agent/client/templates/task_secrets.hpp"
#include "agent/client/templates/template_file.hpp"
#include "engine/client/boundary.hpp"
#include "io/runtime/elastic_pool.hpp"

namespace drover::agent {

struct LastRender;

struct TemplateTask {
    client::TaskKey key;
    TemplateView view;
    TaskOrigin origin;
    std::vector<schema::Template> templates;
    std::vector<schema::Secret> secrets;  // already interpolated
    std::string node_secret;              // encrypts the files of saved_values.hpp
    bool keeps{};                         // see StartTask::keeps_templates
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

    // All callbacks run on the watch's own threads.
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
    using Clock = std::chrono::steady_clock;
    struct Entry;
    using EntryPtr = std::shared_ptr<Entry>;

    // Returns null if the watch is stopping.
    EntryPtr add(TemplateTask task, Start start);
    void plan(Entry& entry, Clock::time_point at);  // requires mutex_
    void wake(std::uint64_t number);
    void note_changes(const std::set<lookups::Holder>& holders);
    void run();
    void look(std::uint64_t number);

    OnChange act_;
    lookups::LookupHub hub_;
    std::mutex mutex_;  // guards the members below; never held while an entry is destroyed
    std::condition_variable woken_;
    std::map<std::uint64_t, EntryPtr> entries_;
    std::map<client::TaskKey, std::uint64_t> numbers_;
    std::set<std::pair<Clock::time_point, std::uint64_t>> timers_;
    std::map<std::string, std::map<std::string, std::shared_ptr<LastRender>>> last_;
    // The total size of the texts in `last_`. The counter is shared, because a LastRender may
    // outlive its entry there.
    const std::shared_ptr<std::atomic<std::size_t>> held_bytes_ =
        std::make_shared<std::atomic<std::size_t>>(0);
    std::uint64_t last_number_{};
    bool stopping_{};
    // The threads start with the first task that has a template. A slow template does not delay the
    // others.
    std::unique_ptr<ElasticPool> workers_;
    std::thread thread_;
};

}  // namespace drover::agent
