// The templates of all tasks of the node. It fills them in before a task starts, and again when
// what they read has changed and settled (template_wait.hpp); what they want of their task is told
// at once for all of them. A task that waits for data holds no thread.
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

struct LastFilling;

struct TemplateTask {
    client::TaskKey key;
    TemplateView view;
    TaskOrigin origin;
    std::vector<schema::Template> templates;
    std::vector<schema::Secret> secrets;  // with variables filled in
    std::string node_secret;              // for kept_values.hpp
    bool keeps{};                         // as StartTask::keeps_templates
};

struct FilledTask {
    std::map<std::string, std::string> variables;  // new and changed ones
    SecretValues secrets;
    std::vector<client::ScriptPtr> scripts;  // to run once it has started
};
using FilledOrNot = tl::expected<FilledTask, SetupFailure>;

class TemplateWatch {
public:
    struct Start {
        std::function<void(std::string)> on_missing;  // what the task waits for
        std::stop_token given_up;
        std::function<void(FilledOrNot)> on_filled;  // once, unless the watch stops before
    };

    // All callbacks come from threads of the watch.
    explicit TemplateWatch(OnChange act);
    ~TemplateWatch();
    TemplateWatch(const TemplateWatch&) = delete;
    TemplateWatch& operator=(const TemplateWatch&) = delete;

    void fill(TemplateTask task, Start start);
    // The task ran already when this agent started.
    void find_again(TemplateTask task);
    // The engine knows that the task runs. Changes since its templates were filled in count now.
    void follow(const client::TaskKey& key);
    void forget(const client::TaskKey& key);
    void remove_allocation(const std::string& allocation);
    void stop();

private:
    using Clock = std::chrono::steady_clock;
    struct Entry;
    using EntryPtr = std::shared_ptr<Entry>;

    // Null once the watch stops.
    EntryPtr add(TemplateTask task, Start start);
    void plan(Entry& entry, Clock::time_point at);  // with the mutex held
    void wake(std::uint64_t number);
    void note_news(const std::set<lookups::Holder>& holders);
    void run();
    void look(std::uint64_t number);

    OnChange act_;
    lookups::LookupHub hub_;
    std::mutex mutex_;  // guards what follows; an entry is never destroyed while it is held
    std::condition_variable woken_;
    std::map<std::uint64_t, EntryPtr> entries_;
    std::map<client::TaskKey, std::uint64_t> numbers_;
    std::set<std::pair<Clock::time_point, std::uint64_t>> agenda_;
    std::map<std::string, std::map<std::string, std::shared_ptr<LastFilling>>> last_;
    // The bytes of all texts in `last_`. A LastFilling may outlive its place there.
    const std::shared_ptr<std::atomic<std::size_t>> held_bytes_ =
        std::make_shared<std::atomic<std::size_t>>(0);
    std::uint64_t last_number_{};
    bool stopping_{};
    // Both begin with the first task that has a template. One that is slow holds up no other.
    std::unique_ptr<DriverThreads> workers_;
    std::thread thread_;
};

}  // namespace drover::agent
