// Looks every few seconds whether files that templates read have changed. Once that has settled
// (template_wait.hpp), those templates are filled in again, and what they want of their task is
// told at once for all of them. One thread serves all tasks of the node.
#pragma once

#include <chrono>
#include <condition_variable>
#include <functional>
#include <map>
#include <mutex>
#include <set>
#include <thread>
#include <vector>

#include "agent/task_setup/template_file.hpp"
#include "agent/task_setup/template_wait.hpp"
#include "engine/client/boundary.hpp"

namespace drover::agent {

struct TemplateWish {
    bool restart{};
    std::set<std::string> signals{};
    std::vector<client::ScriptPtr> scripts{};
    Duration splay{};  // the longest
    bool is_of_identity{};
    bool rolling{};        // every template that asks for the restart says so
    std::string reason{};  // of a restart that is neither a template's nor an identity's

    [[nodiscard]] bool empty() const { return !restart && signals.empty() && scripts.empty(); }
};

class TemplateWatch {
public:
    using Act = std::function<void(const client::TaskKey& key, const TemplateWish& wish)>;

    explicit TemplateWatch(Act act, Duration interval = std::chrono::seconds{2});
    ~TemplateWatch() { stop(); }
    TemplateWatch(const TemplateWatch&) = delete;
    TemplateWatch& operator=(const TemplateWatch&) = delete;

    struct Watched {
        schema::Template block;
        RenderedTemplate last;
        GatheredChanges changes{TemplateWait{}};
    };
    // Templates that read no file are not watched. Nothing happens before started().
    void keep(const client::TaskKey& key, TemplateView view, std::vector<Watched> templates);
    void started(const client::TaskKey& key);
    void forget(const client::TaskKey& key);
    void stop();

private:
    struct Task {
        TemplateView view;
        std::vector<Watched> templates;
        bool runs{};
    };

    void run();
    [[nodiscard]] Duration pause() const;  // with the mutex held
    // Both work on a copy, without the lock: a template may take its time.
    void look(const client::TaskKey& key, Task& task);
    [[nodiscard]] bool fill_in_again(const client::TaskKey& key, Task& task, Watched& one);

    Act act_;
    Duration interval_;
    std::mutex mutex_;
    std::condition_variable woken_;
    std::map<client::TaskKey, Task> tasks_;
    bool stopping_{};
    std::thread thread_;  // begins with the first task that has something to watch
};

}  // namespace drover::agent
