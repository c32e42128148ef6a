// See template_watch.hpp.
#include "agent/client/templates/template_watch.hpp"

#include <algorithm>
#include <utility>

#include "agent/client/templates/task_templates.hpp"

namespace drover::agent {
namespace {

constexpr std::size_t template_workers = 2;
// Each rendering may use its whole memory budget, so only a few run concurrently, and one job gets
// at most half of them. The urgent lane only completes starts that were cancelled.
constexpr ElasticPool::Limits template_worker_limits{{{1, 1}, {4, 2}, {0, 0}}};
constexpr Duration template_worker_timeout = std::chrono::milliseconds{200};
// After an update, a task pauses for as long as the update took, up to this limit. A template with
// thousands of lookups is thus not rendered once per response.
constexpr Duration rest_between_updates_max = std::chrono::milliseconds{300};

}  // namespace

struct TemplateWatch::Entry {
    enum class Stage : std::uint8_t { filling, filled, running };

    Entry(TemplateTask task, lookups::LookupHub& hub, std::uint64_t own_number,
          std::shared_ptr<LastRender> last)
        : key{task.key},
          number{own_number},
          job{task.origin.namespace_ + "/" + task.origin.job.substr(0, task.origin.job.find('/'))},
          templates{std::move(task), hub, own_number, std::move(last)} {}

    const client::TaskKey key;
    const std::uint64_t number;
    const std::string job;  // for a child job, the id of its parent
    TaskTemplates templates;
    Start start;
    std::optional<std::stop_callback<std::function<void()>>> on_given_up;
    // TemplateWatch::mutex_ guards the members below.
    Stage stage{};
    TaskTemplates::ChangedParts changes;
    std::optional<Clock::time_point> due;
    Clock::time_point rests_until;
    bool is_busy{}, is_wanted_again{};
};

TemplateWatch::TemplateWatch(OnChange act)
    : act_{std::move(act)},
      hub_{[this](const std::set<lookups::Holder>& holders) { note_changes(holders); }} {}

TemplateWatch::~TemplateWatch() { stop(); }

TemplateWatch::EntryPtr TemplateWatch::add(TemplateTask task, Start start) {
    forget(task.key);
    const std::lock_guard lock{mutex_};
    if (stopping_) return nullptr;
    auto& last = last_[task.key.allocation.text()][task.key.task];
    if (!last) last = std::make_shared<LastRender>(held_bytes_);
    auto entry = std::make_shared<Entry>(std::move(task), hub_, ++last_number_, last);
    entry->stage = start.on_rendered ? Entry::Stage::filling : Entry::Stage::filled;
    entry->start = std::move(start);
    entries_.emplace(entry->number, entry);
    numbers_[entry->key] = entry->number;
    if (!workers_) {
        workers_ = std::make_unique<ElasticPool>(template_workers, template_worker_timeout,
                                                 template_worker_limits);
        thread_ = std::thread{[this] { run(); }};
    }
    return entry;
}

void TemplateWatch::render(TemplateTask task, Start start) {
    const std::stop_token given_up = start.given_up;
    const EntryPtr entry = add(std::move(task), std::move(start));
    if (!entry) return;
    entry->on_given_up.emplace(given_up, [this, raw = entry.get()] {
        raw->templates.end();
        wake(raw->number);
    });
    wake(entry->number);
}

void TemplateWatch::recover_templates(TemplateTask task) { add(std::move(task), {}); }

void TemplateWatch::follow(const client::TaskKey& key) {
    const std::lock_guard lock{mutex_};
    const auto found = numbers_.find(key);
    if (found == numbers_.end()) return;
    Entry& entry = *entries_.at(found->second);
    entry.stage = Entry::Stage::running;
    plan(entry, Clock::now());
}

void TemplateWatch::forget(const client::TaskKey& key) {
    EntryPtr entry;
    const std::lock_guard lock{mutex_};
    const auto found = numbers_.extract(key);
    if (found.empty()) return;
    entry = std::move(entries_.extract(found.mapped()).mapped());
    entry->templates.end();
    if (entry->due) timers_.erase({*entry->due, entry->number});
}

void TemplateWatch::remove_allocation(const std::string& allocation) {
    const std::lock_guard lock{mutex_};
    last_.erase(allocation);
}

void TemplateWatch::stop() {
    std::map<std::uint64_t, EntryPtr> entries;
    {
        const std::lock_guard lock{mutex_};
        stopping_ = true;
        entries.swap(entries_);
        numbers_.clear();
        timers_.clear();
    }
    for (const auto& [number, entry] : entries) entry->templates.end();
    woken_.notify_all();
    hub_.stop();
    if (thread_.joinable()) thread_.join();
    if (workers_) workers_->stop();
}

void TemplateWatch::plan(Entry& entry, Clock::time_point at) {
    if (entry.stage == Entry::Stage::filled) return;  // follow() schedules it later
    if (entry.is_busy) {
        entry.is_wanted_again = true;
        return;
    }
    at = std::max(at, entry.rests_until);
    if (entry.due && *entry.due <= at) return;
    if (entry.due) timers_.erase({*entry.due, entry.number});
    entry.due = at;
    timers_.emplace(at, entry.number);
    if (timers_.begin()->second == entry.number) woken_.notify_one();
}

void TemplateWatch::wake(std::uint64_t number) {
    const std::lock_guard lock{mutex_};
    const auto found = entries_.find(number);
    if (found != entries_.end()) plan(*found->second, Clock::now());
}

void TemplateWatch::note_changes(const std::set<lookups::Holder>& holders) {
    const std::lock_guard lock{mutex_};
    for (const lookups::Holder& holder : holders) {
        const auto found = entries_.find(holder.task);
        if (found == entries_.end()) continue;
        found->second->changes.insert(holder.part);
        plan(*found->second, Clock::now());
    }
}

void TemplateWatch::run() {
    std::unique_lock lock{mutex_};
    while (!stopping_) {
        if (timers_.empty()) {
            woken_.wait(lock);
        } else if (const auto first = *timers_.begin(); first.first > Clock::now()) {
            woken_.wait_until(lock, first.first);
        } else {
            timers_.erase(timers_.begin());
            Entry& entry = *entries_.at(first.second);
            entry.due.reset();
            entry.is_busy = true;
            workers_->deliver(
                ElasticPool::Lane::general, entry.job,
                [this, number = first.second] { look(number); }, entry.start.given_up);
        }
    }
}

void TemplateWatch::look(std::uint64_t number) {
    EntryPtr entry;
    std::unique_lock lock{mutex_};
    const auto found = entries_.find(number);
    if (found == entries_.end()) return;
    entry = found->second;
    entry->is_wanted_again = false;
    const auto changes = std::exchange(entry->changes, {});
    const bool fills = entry->stage == Entry::Stage::filling;
    lock.unlock();

    const auto begun = Clock::now();
    TaskTemplates::Progress progress;
    if (fills && entry->start.given_up.stop_requested()) {
        progress.outcome.emplace(tl::unexpected{SetupFailure{"the start was given up", true}});
    } else {
        progress = fills ? entry->templates.render_initial(changes, entry->start.on_missing)
                         : entry->templates.follow(changes);
    }
    const bool is_over = (progress.outcome && !*progress.outcome) ||
                         ((progress.outcome || !fills) && !entry->templates.follows_anything());
    if (is_over) forget(entry->key);
    if (!progress.action.empty()) act_(entry->key, progress.action);
    // The start's callbacks hold large data, which is released once the first rendering is done.
    const Start start = progress.outcome ? std::exchange(entry->start, {}) : Start{};

    lock.lock();
    const auto now = Clock::now();
    entry->is_busy = false;
    entry->rests_until = now + std::min<Duration>(now - begun, rest_between_updates_max);
    if (progress.outcome) entry->stage = Entry::Stage::filled;
    if (entry->is_wanted_again) progress.again = now;
    if (progress.again && entries_.contains(number)) plan(*entry, *progress.again);
    lock.unlock();
    if (progress.outcome) start.on_rendered(std::move(*progress.outcome));
}

}  // namespace drover::agent
