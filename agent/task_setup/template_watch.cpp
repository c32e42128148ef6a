// See template_watch.hpp.
#include "agent/task_setup/template_watch.hpp"

#include <algorithm>

#include "agent/log.hpp"
#include "io/clock.hpp"

namespace drover::agent {
namespace {

bool has_settled(TemplateWatch::Watched& one) {
    GatheredChanges::Traces current;
    for (const auto& [path, trace] : one.last.files) current[path] = trace_of(path);
    return one.changes.settled(one.last.files, current, GatheredChanges::Clock::now());
}

void add_to(TemplateWish& wish, const schema::Template& block) {
    const std::string& mode = block.change_mode();
    if (mode != "noop") wish.splay = std::max(wish.splay, Duration{block.splay()});
    if (mode == "signal") wish.signals.insert(block.change_signal());
    if (mode == "script")
        wish.scripts.push_back(std::make_shared<schema::ChangeScript>(block.change_script()));
    if (mode.empty() || mode == "restart") wish.restart = true;
}

}  // namespace

TemplateWatch::TemplateWatch(Act act, Duration interval)
    : act_{std::move(act)}, interval_{interval} {}

void TemplateWatch::keep(const client::TaskKey& key, TemplateView view,
                         std::vector<Watched> templates) {
    std::erase_if(templates,
                  [](const Watched& one) { return one.last.files.empty() || one.block.once(); });
    if (templates.empty()) return;
    for (Watched& one : templates) one.changes = GatheredChanges{wait_of(one.block, view.rules)};
    const std::lock_guard lock{mutex_};
    if (stopping_) return;
    tasks_.insert_or_assign(key, Task{std::move(view), std::move(templates)});
    if (!thread_.joinable()) thread_ = std::thread{[this] { run(); }};
}

void TemplateWatch::started(const client::TaskKey& key) {
    const std::lock_guard lock{mutex_};
    const auto found = tasks_.find(key);
    if (found != tasks_.end()) found->second.runs = true;
}

void TemplateWatch::forget(const client::TaskKey& key) {
    const std::lock_guard lock{mutex_};
    tasks_.erase(key);
}

void TemplateWatch::stop() {
    {
        const std::lock_guard lock{mutex_};
        stopping_ = true;
    }
    woken_.notify_all();
    if (thread_.joinable()) thread_.join();
}

void TemplateWatch::run() {
    std::unique_lock lock{mutex_};
    while (!woken_.wait_for(lock, pause(), [this] { return stopping_; })) {
        std::vector<std::pair<client::TaskKey, Task>> all;
        for (const auto& [key, task] : tasks_) {
            if (task.runs) all.emplace_back(key, task);
        }
        lock.unlock();
        for (auto& [key, task] : all) look(key, task);
        lock.lock();
        for (auto& [key, task] : all) {  // unless it has ended, or begun anew, meanwhile
            const auto known = tasks_.find(key);
            if (known != tasks_.end()) known->second = std::move(task);
        }
    }
}

// Files that change are looked at again when they may have settled.
Duration TemplateWatch::pause() const {
    Duration shortest = interval_;
    const auto now = GatheredChanges::Clock::now();
    for (const auto& [key, task] : tasks_) {
        for (const Watched& one : task.templates)
            shortest = std::min(shortest, one.changes.left(now).value_or(shortest));
    }
    return std::max<Duration>(shortest, std::chrono::milliseconds{10});
}

void TemplateWatch::look(const client::TaskKey& key, Task& task) {
    TemplateWish wish;
    for (Watched& one : task.templates) {
        if (has_settled(one) && fill_in_again(key, task, one)) add_to(wish, one.block);
    }
    if (!wish.empty()) act_(key, wish);
}

// Whether the text is another now.
bool TemplateWatch::fill_in_again(const client::TaskKey& key, Task& task, Watched& one) {
    const std::string name = key.task + ": template \"" + one.block.dest_path() + "\": ";
    for (auto& [path, trace] : one.last.files) trace = trace_of(path);
    auto filled = fill_in(one.block, task.view, io::wall_now());
    if (!filled) {
        log(LogLevel::warn, "client.template",
            name + filled.error().message + "; the file stays as it is until this is mended");
        return false;
    }
    const bool changed = filled->text != one.last.text;
    if (changed) {
        if (auto put = put_in_place(one.block, task.view, *filled); !put) {
            log(LogLevel::warn, "client.template", name + put.error().message);
            return false;
        }
    }
    one.last = std::move(*filled);
    return changed;
}

}  // namespace drover::agent
